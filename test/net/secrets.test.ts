// Gives a node passwords in every possible way, and checks that nothing the roles write, print or serve
// contains one. Only frr.conf, which FRR reads, and the file of accepted objects, which the speaker reads, may contain them.

import assert from 'node:assert/strict'
import { readFile, stat } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { suite, test } from 'node:test'
import { execa } from 'execa'
import { Vty } from '../../src/frr/daemons/vty.ts'
import { eventually } from '../support/harness/eventually.ts'
import { MAIN } from '../support/repository/program.ts'
import { type FrrVersion, imageFrr, skipOf } from '../support/site/frr-versions.ts'
import { openWholeNode, type WholeNode } from './support/whole-node.ts'

/** Passwords, named after the place where they are written. FRR must receive these. */
const APPLIED = ['hush-literal', 'hush-of-secret', 'hush-extras']
const NOT_APPLIED = [
  'hush-of-refused-peer',
  'hush with blanks',
  'hush-misplaced',
  'hush-under-a-misspelt-key',
  'hush-in-broken-yaml',
  'hush-of-another-secret',
  'hush-in-refused-extras',
]

const peer = (name: string, address: string, more: string): string => `---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: {name: ${name}}
spec: {myASN: 64513, peerASN: 64512, peerAddress: ${address}, ${more}}
`

const secret = (name: string, key: string, password: string): string => `---
apiVersion: v1
kind: Secret
metadata: {name: ${name}, namespace: metallb-system}
type: kubernetes.io/basic-auth
data: {${key}: ${btoa(password)}}
`

const extras = (lines: string): string => `apiVersion: v1
kind: ConfigMap
metadata: {name: bgpextras, namespace: metallb-system}
data:
  extras: |
    router bgp 64513
     ${lines}
`

const FILES = {
  'metallb.yaml':
    '{apiVersion: metallb.io/v1beta1, kind: MetalLB, metadata: {name: metallb}, spec: {logLevel: all}}\n',
  'peers.yaml': [
    peer('literal', '192.0.2.51', 'password: hush-literal'),
    peer('with-secret', '192.0.2.52', 'passwordSecret: {name: held}'),
    // FRR 8.4 rejects it, FRR 10 does not.
    peer('refused', '192.0.2.53', 'localASN: 64512, password: hush-of-refused-peer'),
    peer('blanks', '192.0.2.54', 'password: hush with blanks'),
    peer('misplaced', '192.0.2.55', 'passwordSecret: hush-misplaced'),
    peer('misspelt', '192.0.2.56', 'passwort: hush-under-a-misspelt-key'),
    peer('no-key', '192.0.2.57', 'passwordSecret: {name: other}'),
    secret('held', 'password', 'hush-of-secret'),
    secret('other', 'passphrase', 'hush-of-another-secret'),
  ].join(''),
  'broken.yaml': peer('broken', '192.0.2.58', 'password: [hush-in-broken-yaml'),
  'extras.yaml': extras(
    'neighbor 192.0.2.1 description hello\n     neighbor 192.0.2.59 remote-as 64999\n     neighbor 192.0.2.59 password hush-extras',
  ),
}

const version = await imageFrr()

suite(`passwords on a node with ${version.name}`, { skip: skipOf(version) }, () => {
  test('no output of Ferrule contains a password, and other users cannot read frr.conf', async () => {
    await using stack = new AsyncDisposableStack()
    const node = await openNode(version, stack)
    await eventually(async () => {
      const conf = await node.confText()
      for (const one of APPLIED) assert.ok(conf.includes(one), `frr.conf contains ${one}`)
    })
    await reportsProblem(node, /BGPPeer \S+no-key/)
    if (!version.root) await reportsProblem(node, /FRR refused/)
    await debugFrr(node)

    // The extras above were accepted. FRR rejects these.
    await node.write('extras.yaml', extras('neighbor 192.0.2.99 password hush-in-refused-extras'))
    await reportsProblem(node, /bgpextras/)
    // Removing the peers makes Ferrule send FRR the lines with the passwords again, to delete them. An
    // error message could quote such a line.
    await node.remove('peers.yaml')
    await eventually(async () => assert.ok(!(await node.confText()).includes('hush-literal')))

    // The speaker removes the statuses of these peers meanwhile, maybe between listing and reading them.
    const outputs = new Map([
      ...(await eventually(() => written(node))),
      ...(await served(node)),
      ...(await printed(node)),
      ['debug log of FRR', await readFile(join(node.frr.runDir, '../state/debug.log'), 'utf8')],
    ])
    for (const [where, text] of outputs) {
      assert.notEqual(text, '', `${where} is empty`)
      for (const password of [...APPLIED, ...NOT_APPLIED]) {
        for (const form of [password, btoa(password), JSON.stringify(password)]) {
          assert.ok(!text.includes(form), `${where} contains ${password}: ${lineWith(text, form)}`)
        }
      }
    }
    const conf = await stat(join(node.frr.configDir, 'frr.conf'))
    const dir = await stat(node.frr.configDir)
    assert.deepEqual([conf.mode & 0o777, conf.uid, conf.gid], [0o640, dir.uid, dir.gid])
    const accepted = join(node.frr.configDir, 'accepted-objects.metallb-system.json')
    const { mode, uid } = await stat(accepted)
    assert.deepEqual([mode & 0o777, uid], [0o600, process.getuid?.()])
  })
})

async function openNode(version: FrrVersion, stack: AsyncDisposableStack) {
  const node = stack.use(await openWholeNode(version))
  for (const [file, text] of Object.entries(FILES)) await node.write(file, text)
  await node.start()
  return node
}

/** Makes bgpd write a debug log, which contains at least as much as the usual log. */
async function debugFrr({ frr }: WholeNode): Promise<void> {
  await using vty = await Vty.open(join(frr.runDir, 'bgpd.vty'))
  const lines = ['enable', 'configure terminal', 'log file /var/tmp/frr/debug.log debugging']
  for (const line of lines) assert.equal((await vty.request(line)).status, 0, line)
}

async function reportsProblem(node: WholeNode, what: RegExp): Promise<void> {
  await eventually(async () => {
    const states = [...(await written(node))].filter(([path]) =>
      path.includes('ConfigurationState'),
    )
    assert.match(states.map(([, text]) => text).join(), what)
  })
}

/** The logs of both roles, and all statuses they wrote. */
async function written(node: WholeNode): Promise<[string, string][]> {
  const statuses = (await node.statusFiles()).filter((path) => !basename(path).startsWith('.'))
  return [
    ['log of the controller', await node.controller.log()],
    ['log of the speaker', await node.speaker.log()],
    ...(await Promise.all(
      statuses.map(async (path): Promise<[string, string]> => [path, await readFile(path, 'utf8')]),
    )),
  ]
}

async function served(node: WholeNode): Promise<[string, string][]> {
  const paths = ['/metrics', '/plan.json', '/status.json', '/readyz']
  return await Promise.all(
    paths.map(async (path): Promise<[string, string]> => [path, await node.speaker.page(path)]),
  )
}

/** The output of commands that people run. */
async function printed({ objectsDir }: WholeNode): Promise<[string, string][]> {
  const where = ['--objects', objectsDir]
  const commands = [
    ['check', ...where],
    ['plan', ...where, '--node', 'n1'],
    ['explain', ...where, '--node', 'n1'],
    ['render', ...where, '--node', 'n1'],
  ]
  return await Promise.all(
    commands.map(async (args): Promise<[string, string]> => {
      const { stdout, stderr } = await execa(process.execPath, [MAIN, ...args], { reject: false })
      return [args[0]!, stdout + stderr]
    }),
  )
}

const lineWith = (text: string, form: string): string =>
  text
    .split('\n')
    .find((line) => line.includes(form))
    ?.slice(0, 300) ?? ''
