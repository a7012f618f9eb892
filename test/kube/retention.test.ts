// Drill: kube. Retained addresses at a real API server: they outlast their controller, and a thousand other Services.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { story } from '../support/harness/story.ts'
import { MAIN } from '../support/repository/program.ts'
import { ROOT } from '../support/repository/source.ts'
import { type ApiServer, startApiServer } from './support/api-server.ts'
import { CALLS_LOCALHOST, Controllers } from './support/controllers.ts'
import { skipWithoutKube } from './support/programs.ts'

const PATIENCE_MS = 120_000
const POOL = ['ipaddresspool', 'pool', '-n', 'metallb-system']

const poolText = (retainFor: string) => `
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: pool, namespace: metallb-system }
spec: { addresses: [198.18.0.0/21], retainFor: ${retainFor} }
`
const servicesText = (group: string, count: number): string =>
  Array.from(
    { length: count },
    (_, at) => `
apiVersion: v1
kind: Service
metadata: { name: ${group}-${at}, namespace: default, labels: { group: ${group} } }
spec: { type: LoadBalancer, allocateLoadBalancerNodePorts: false, ports: [{ port: 80 }] }
`,
  ).join('---\n')

suite('retained addresses', { skip: await skipWithoutKube() }, () => {
  const folder = temporaryFolder()
  let server: ApiServer
  let controllers: Controllers

  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    server = await startApiServer({ dir: folder.dir, flags: CALLS_LOCALHOST })
    await server.installCrds()
    await server.kubectl('apply', '-f', join(ROOT, 'manifests/namespace.yaml'))
    for (const file of ['certificate', 'service', 'validation']) {
      await server.kubectl('apply', '-f', join(ROOT, `manifests/webhook/${file}.yaml`))
    }
    await server.apply(poolText('24h'))
    controllers = new Controllers(server)
    await controllers.start('one')
  })
  after(async () => {
    await controllers?.[Symbol.asyncDispose]()
    await server?.[Symbol.asyncDispose]()
    folder[Symbol.dispose]()
  })

  const pool = async () => JSON.parse(await server.kubectl('get', ...POOL, '-o', 'json'))
  const retains = (count: number) =>
    eventually(
      async () => assert.equal((await pool()).status?.retained?.length ?? 0, count),
      PATIENCE_MS,
    )
  const remove = (group: string) =>
    server.kubectl('delete', 'services', '-l', `group=${group}`, '--wait=false')

  /** Creates the Services, and returns their addresses by name. */
  async function create(group: string, count: number): Promise<Map<string, string>> {
    await server.apply(servicesText(group, count))
    const columns =
      'jsonpath={range .items[*]}{.metadata.name} {.status.loadBalancer.ingress[*].ip}{"\\n"}{end}'
    let found = new Map<string, string>()
    await eventually(async () => {
      const lines = await server.kubectl('get', 'services', '-l', `group=${group}`, '-o', columns)
      found = new Map(
        lines
          .trim()
          .split('\n')
          .map((line) => line.split(' ') as [string, string]),
      )
      assert.equal([...found.values()].filter(Boolean).length, count)
    }, PATIENCE_MS)
    return found
  }

  step(
    '100 deleted Services get their addresses back from a new controller, after 1,000 strangers',
    async () => {
      const first = await create('web', 100)
      await remove('web')
      await retains(100)
      assert.equal((await pool()).status.availableIPv4, 2048 - 100)
      // The next controller starts afterwards, so that it has only the status.
      await controllers.end('one', 'SIGKILL')
      await controllers.start('two')
      const strangers = await create('stranger', 1000)
      assert.deepEqual(await create('web', 100), first)
      assert.equal(new Set([...first.values(), ...strangers.values()]).size, 1100)
      await retains(0)
    },
  )

  step(
    'a stand-by retains the addresses of Services that are deleted before it takes over',
    async () => {
      await controllers.start('three')
      await controllers.end('two', 'SIGKILL')
      await remove('web')
      await retains(100)
    },
  )

  step('an idle controller writes to the pool only when retainFor ends', async () => {
    const renewal = () =>
      server.kubectl(
        'get',
        'lease',
        'controller',
        '-n',
        'metallb-system',
        '-o',
        'jsonpath={.spec.renewTime}',
      )
    const patches = async () => {
      const lines = (await server.kubectl('get', '--raw', '/metrics')).split('\n')
      const own = lines.filter((line) =>
        /^apiserver_request_total.*"ipaddresspools".*"status".*"PATCH"/.test(line),
      )
      return own.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0)
    }
    const { retained } = (await pool()).status as { retained: { since: string }[] }
    const seconds = new Set(retained.map(({ since }) => since))
    const before = await patches()
    for (let round = 0; round < 2; round++) {
      const last = await renewal()
      await eventually(async () => assert.notEqual(await renewal(), last), PATIENCE_MS)
    }
    assert.equal(await patches(), before)
    const age = Math.ceil((Date.now() - Date.parse(retained.at(-1)!.since)) / 1000)
    await server.apply(poolText(`${age + 5}s`))
    // The entries stay for a day, but a full pool would give their addresses out.
    await eventually(
      async () => assert.equal((await pool()).status.availableIPv4, 2048 - 1000),
      PATIENCE_MS,
    )
    assert.ok(
      (await patches()) - before <= seconds.size,
      'at most one write for each second in which retainFor ends',
    )
  })

  step(
    'a stand-by rejects an edit that would take addresses away, and warns of a deletion',
    async () => {
      const port = await controllers.start('four')
      assert.equal(await controllers.leader(), 'three')
      await controllers.callAt(port)

      const says = (text: RegExp, ...args: string[]) =>
        eventually(async () => {
          const flags = ['--dry-run=server', '--warnings-as-errors']
          await assert.rejects(server.kubectl(...args, ...POOL, ...flags), text)
        }, PATIENCE_MS)
      // The strangers have the 101st to the 1,100th address.
      const half = ['--type=merge', '-p', '{"spec":{"addresses":["198.18.0.0/22"]}}']
      await says(
        /denied the request: 76 Services would lose an address.* and 71 more/,
        'patch',
        ...half,
      )
      await says(/Warning: .*1,?000 Services would lose an address/, 'delete')
    },
  )

  step('status lists the users of a disabled pool', async () => {
    await server.kubectl('patch', ...POOL, '--type=merge', '-p', '{"spec":{"disabled":true}}')
    const args = [MAIN, 'status', '--kubeconfig', server.kubeconfig]
    const { stdout } = await execa(process.execPath, args, { reject: false })
    assert.match(
      stdout,
      /Pool pool is disabled, and still used by default\/stranger-0,.*980\smore/s,
    )
  })
})
