// Drill: topologies. Long. One node announces a thousand routes while processes end, FRR dies, disks fill up and
// people make mistakes. No route may be withdrawn, not even for a moment.

import assert from 'node:assert/strict'
import { readFile, rename, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import { eventually } from '../support/harness/eventually.ts'
import { peerText, poolText, serviceName, serviceText } from '../support/objects/many-services.ts'
import { MAIN } from '../support/repository/program.ts'
import { assertThere, type FrrVersion, frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { unnoticed } from './support/unnoticed.ts'
import { NEIGHBOR, openWholeNode, type WholeNode } from './support/whole-node.ts'

const ROUTES = 1000
/** Few enough to be written quickly, so that one broken file contains many Services. */
const FILES = 10
const servicesFile = (at: number) => `services-${at}.yaml`

for (const version of await frrVersions()) {
  suite(`events that withdraw no route, with ${version.name}`, { skip: skipOf(version) }, () => {
    const stack = new AsyncDisposableStack()
    let node: WholeNode
    before(async () => {
      assertThere(version)
      node = await openNodeWithRoutes(version, stack)
    })
    after(() => stack.disposeAsync())

    for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
      test(`the speaker is ended by ${signal} and started again, five times`, async () => {
        for (let round = 0; round < 5; round++) {
          await unnoticed(node, async () => {
            await node.speaker.kill(signal)
            await node.speaker.start()
          })
        }
      })
    }

    test('the controller is ended by SIGKILL and started again', async () => {
      await unnoticed(node, async () => {
        await node.controller.kill('SIGKILL')
        await node.controller.start()
      })
    })

    for (const [what, conf] of [
      ['with its frr.conf', undefined],
      ['with an empty frr.conf', ''],
    ] as const) {
      test(`bgpd is killed and started again ${what}: all routes come back`, async () => {
        const path = join(node.frr.configDir, 'frr.conf')
        // Ferrule writes the file after the routers know, so the last test's route may still be there.
        const text = await eventually(async () => {
          const found = await readFile(path, 'utf8')
          assert.equal(found.match(/^ +network /gm)?.length, ROUTES)
          return found
        })
        await node.frr.kill('bgpd', 'SIGKILL')
        await node.hearing.closed()
        if (conf !== undefined) await writeFile(path, conf)
        await node.frr.start('bgpd')
        await node.hearing.established()
        await node.hearing.counts(ROUTES)
        await eventually(async () => assert.equal(await readFile(path, 'utf8'), text))
        await unnoticed(node, async () => {})
      })
    }

    test('all of FRR is killed and starts empty: all routes come back, and that of a new Service', async () => {
      for (const daemon of node.frr.daemons) await node.frr.kill(daemon, 'SIGKILL')
      await node.hearing.closed()
      await writeFile(join(node.frr.configDir, 'frr.conf'), '')
      await node.write('late.yaml', serviceText('late', NEIGHBOR.node))
      const prefix = `${await node.addressOf('late')}/32`
      await node.frr.startAll()
      await node.hearing.hears(prefix)
      await node.hearing.counts(ROUTES + 1)
      await node.remove('late.yaml')
      await node.hearing.hearsWithdrawn(prefix)
      await unnoticed(node, async () => {})
    })

    test('bfdd is killed and started again: its profile comes back', async () => {
      await node.write('bfd.yaml', BFD_PROFILE)
      const peer = peerText(NEIGHBOR, { bfdProfile: 'fast' })
      await node.write('peer.yaml', peer)
      await eventually(async () => assert.match(await bfdConfig(node), /profile fast/))
      await node.frr.kill('bfdd', 'SIGKILL')
      await writeFile(join(node.frr.configDir, 'frr.conf'), '')
      await node.frr.start('bfdd')
      await eventually(async () => assert.match(await bfdConfig(node), /receive-interval 200/))
      await node.hearing.established()
      await node.hearing.counts(ROUTES)
      await node.write('peer.yaml', peerText(NEIGHBOR))
      await node.remove('bfd.yaml')
      await eventually(async () => assert.doesNotMatch(await bfdConfig(node), /profile fast/))
      await unnoticed(node, async () => {})
    })

    test('the disk of frr.conf is full: a new route is announced at once, the file is written later', async () => {
      const { configDir } = node.frr
      const inside = (...argv: string[]) => node.speaker.inItsMounts(argv)
      // An earlier change may be the first that finds the disk full, and only the first is reported.
      const warning = await node.speaker.tells(/lose it at its next start/)
      await inside('mount', '-t', 'tmpfs', '-o', 'size=8k,mode=0755', 'tmpfs', configDir)
      await node.write('full.yaml', serviceText('full', NEIGHBOR.node))
      const prefix = `${await node.addressOf('full')}/32`
      await node.hearing.hears(prefix)
      await warning.line()
      await inside('mount', '-o', 'remount,size=1m', configDir)
      const conf = join(configDir, 'frr.conf')
      await eventually(async () => assert.ok((await inside('cat', conf)).includes(prefix)))
      await inside('umount', configDir)
      await node.remove('full.yaml')
      await node.hearing.hearsWithdrawn(prefix)
      await unnoticed(node, async () => {})
    })

    for (const [mistake, file, broken, names] of [
      [
        'a hold time that BGP does not allow',
        'peer.yaml',
        peerText(NEIGHBOR, { holdTime: '1s' }),
        'holdTime',
      ],
      [
        'a pool that overlaps another one',
        'more.yaml',
        poolText('more', '198.18.7.0/24'),
        'IPAddressPool.*more',
      ],
      [
        'a peer that is not valid YAML',
        'peer.yaml',
        `${peerText(NEIGHBOR)}  myASN: [1`,
        'peer.yaml',
      ],
      ['Services that are not valid YAML', servicesFile(0), 'kind: [Service\n', servicesFile(0)],
    ] as const) {
      test(`a mistake is reported and withdraws no route: ${mistake}`, async () => {
        const path = join(node.objectsDir, file)
        const good = await readFile(path, 'utf8').catch(() => undefined)
        const problem = new RegExp(names, 's')
        await unnoticed(node, async () => {
          const report = await node.speaker.tells(problem)
          await node.write(file, broken)
          await report.line()
        })
        const { exitCode, stdout } = await check(node)
        assert.equal(exitCode, 1)
        assert.match(stdout, problem)
        await unnoticed(node, async () => {
          const solved = await node.speaker.tells(/problemSolved/)
          await (good === undefined ? node.remove(file) : node.write(file, good))
          await solved.line()
        })
        assert.match((await check(node)).stdout, /^no (?:problems|errors);/)
      })
    }

    test('a thousand more Services are added and removed at once', async () => {
      for (let at = 0; at < FILES; at++)
        await node.write(`burst-${at}.yaml`, servicesText('burst', at))
      await node.hearing.counts(2 * ROUTES)
      for (let at = 0; at < FILES; at++) await node.remove(`burst-${at}.yaml`)
      await node.hearing.counts(ROUTES)
      await unnoticed(node, async () => {})
    })

    test('the speaker is killed during a thousand changes: the next one completes them', async () => {
      const mark = node.hearing.mark()
      for (let at = 0; at < FILES; at++) {
        await node.write(`burst-${at}.yaml`, servicesText('burst', at))
        if (at === 0) await node.hearing.countsMoreThan(ROUTES)
      }
      await node.speaker.kill('SIGKILL')
      await node.speaker.start()
      await node.hearing.counts(2 * ROUTES)
      const withdrawn = node.hearing
        .since(mark)
        .filter((one) => one.event !== 'update' || one.withdrawn.length > 0)
      assert.deepEqual(withdrawn, [], 'no route was withdrawn, and the session stayed up')
      for (let at = 0; at < FILES; at++) await node.remove(`burst-${at}.yaml`)
      await node.hearing.counts(ROUTES)
      await unnoticed(node, async () => {})
    })

    test('the folder of objects is moved away and back', async () => {
      await unnoticed(node, async () => {
        const gone = await node.speaker.tells(/the folder is gone/)
        const back = await node.speaker.tells(/problemSolved/)
        await rename(node.objectsDir, `${node.objectsDir}-away`)
        await gone.line()
        await rename(`${node.objectsDir}-away`, node.objectsDir)
        await back.line()
      })
    })

    test('an empty file system is mounted over the folder of objects, and unmounted again', async () => {
      await unnoticed(node, async () => {
        const gone = await node.speaker.tells(/the folder is gone/)
        const back = await node.speaker.tells(/problemSolved/)
        const components = [node.controller, node.speaker]
        for (const component of components)
          await component.inItsMounts(['mount', '-t', 'tmpfs', 'tmpfs', node.objectsDir])
        await triggerRead(node)
        await gone.line()
        for (const component of components) {
          // The role may be reading the folder at this moment.
          await component.inItsMounts(['umount', '--lazy', node.objectsDir])
        }
        await triggerRead(node)
        await back.line()
      })
    })
  })
}

/** Resolves when the neighbor has all routes. Everything it opens is closed with the stack. */
async function openNodeWithRoutes(
  version: FrrVersion,
  stack: AsyncDisposableStack,
): Promise<WholeNode> {
  const node = stack.use(await openWholeNode(version))
  for (let at = 0; at < FILES; at++) await node.write(servicesFile(at), servicesText('web', at))
  await node.start()
  await node.hearing.counts(ROUTES)
  return node
}

/** The Services of one of the files. */
function servicesText(prefix: string, file: number): string {
  const each = ROUTES / FILES
  const names = Array.from({ length: each }, (_, at) => serviceName(prefix, file * each + at))
  return names.map((name) => serviceText(name, NEIGHBOR.node)).join('')
}

const BFD_PROFILE = `---
apiVersion: metallb.io/v1beta1
kind: BFDProfile
metadata:
  name: fast
spec:
  receiveInterval: 200
`

const bfdConfig = ({ frr }: WholeNode) => frr.vtysh('show running-config bfdd')

const check = ({ objectsDir }: WholeNode) =>
  execa(process.execPath, [MAIN, 'check', '--objects', objectsDir], { reject: false })

/**
 * A mount causes no file event. This file, which Kubernetes puts into mounted ConfigMaps, makes the roles
 * read the whole folder.
 */
const triggerRead = (node: WholeNode) => node.write('..data', '')
