// Drill: release. Runs each container of the manifests alone on a node with a real kubelet. It works with the
// permissions that the manifests give it and no more: the tests try every row of the table in docs/security.md, which
// lists each container's capabilities and what fails without them.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import type { V1Container } from '@kubernetes/client-node'
import { type Cluster, skipWithoutNodes } from '../nodes/support/cluster.ts'
import { eventually } from '../support/harness/eventually.ts'
import { read } from '../support/repository/source.ts'
import {
  capabilitiesOf,
  containerOf,
  type LonePod,
  openPodCluster,
  podWith,
  startAlone,
  startupFiles,
  without,
} from './support/image-pods.ts'

const IDLE: Partial<V1Container> = { command: ['sleep', 'infinity'], args: [] }
/** Images are built from a checkout, which knows its commit. */
const VERSION = /^ferrule \d+\.\d+\.\d+ \(commit [0-9a-f]{12}\)$/

interface Row {
  readonly capability: string
  readonly container: 'speaker' | 'frr'
  readonly outcome: string
  /** The exact error message. */
  readonly message: string
}

const ROW = /^\| `([A-Z_]+)` \| (speaker|frr) \| [^|]+ \| ([^|]+): `([^|`]+)` \|$/gm

const rows: readonly Row[] = [...read('docs/security.md').matchAll(ROW)].map(
  ([, capability, container, outcome, message]) => ({
    capability: capability!,
    container: container as Row['container'],
    outcome: outcome!,
    message: message!,
  }),
)

test('the table has exactly the capabilities that the manifests give', () => {
  const given = (['speaker', 'frr'] as const).flatMap((container) =>
    capabilitiesOf(container).map((capability) => `${container} ${capability}`),
  )
  assert.deepEqual(
    rows.map(({ container, capability }) => `${container} ${capability}`).sort(),
    given.sort(),
  )
  assert.deepEqual(capabilitiesOf('controller'), [])
})

suite('one container in a Pod', { skip: await skipWithoutNodes() }, () => {
  let cluster: Cluster
  before(async () => {
    cluster = await openPodCluster()
  })
  after(() => cluster?.[Symbol.asyncDispose]())

  test('FRR: every daemon runs, vtysh prints no warning, and the probe succeeds', async () => {
    await using pod = await startAlone(cluster, podWith('frr'))
    await allDaemonsUp(pod)
    await probe(pod)
    assert.match(await pod.exec('vtysh', '-c', 'show running-config'), /^frr version 10/m)
    const command = "vtysh -c 'show zebra router table summary' 2>&1 >/dev/null"
    assert.equal(await pod.exec('sh', '-c', command), '')
  })

  test('ip in FRR’s container shows the node’s links, routes and neighbours', async () => {
    await using pod = await startAlone(cluster, podWith('frr'))
    const ip = (...argv: string[]) => pod.exec('ip', ...argv)
    assert.match(await ip('address'), /inet 127\.0\.0\.1\/8/)
    await ip('neigh', 'add', '127.0.0.9', 'lladdr', '02:00:00:00:00:09', 'dev', 'lo')
    assert.match(await ip('neigh'), / dev lo lladdr 02:00:00:00:00:09 PERMANENT/)
    await ip('route', 'add', '198.51.100.0/24', 'dev', 'lo', 'proto', 'bgp')
    assert.match(await ip('route'), /^198\.51\.100\.0\/24 dev lo proto bgp/m)
  })

  test('a daemon that dies is restarted in the same container', async () => {
    await using pod = await startAlone(cluster, podWith('frr'))
    await allDaemonsUp(pod)
    const pidOfBgpd = async () => (await pod.exec('cat', '/run/frr/bgpd.pid')).trim()
    const first = await pidOfBgpd()
    // The container's own root may not end processes of the user frr, so the node does. It fails while an earlier Pod
    // has a bgpd too.
    const kill = 'kill -KILL "$(pgrep -x bgpd)"'
    await eventually(() => cluster.nodes.n1.exec('sh', '-ec', kill))
    await eventually(async () => assert.notEqual(await pidOfBgpd(), first))
    await allDaemonsUp(pod)
  })

  test('without volumes FRR runs with the files of the image, which are the same as in the manifests', async () => {
    const { securityContext } = containerOf('frr')
    const writable = { ...securityContext, readOnlyRootFilesystem: false }
    const whole = podWith('frr', { volumeMounts: [], securityContext: writable })
    const spec = { ...whole.spec!, initContainers: [] }
    await using pod = await startAlone(cluster, { ...whole, spec })
    await allDaemonsUp(pod)
    for (const [name, content] of startupFiles()) {
      assert.equal(await pod.exec('cat', `/etc/frr/${name}`), content.trimEnd())
    }
  })

  test('the controller runs as user 65534 without capabilities, and changes no file', async () => {
    await using pod = await startAlone(cluster, podWith('controller', IDLE))
    assert.match(await pod.exec('ferrule', '--version'), VERSION)
    assert.match(await pod.exec('ferrule', 'status', '--help'), /^Usage: ferrule status/)
    const status = await pod.exec('cat', '/proc/self/status')
    assert.match(status, /^Uid:\s+65534\s/m)
    assert.match(status, /^CapBnd:\s+0{16}$/m)
    assert.match(status, /^NoNewPrivs:\s+1$/m)
    await assert.rejects(pod.exec('touch', '/app/x'), /Permission denied|Read-only/)
  })

  test('the controller can ask vtysh about raw text', async () => {
    await using pod = await startAlone(cluster, podWith('controller', IDLE))
    const extras =
      '{apiVersion: v1, kind: ConfigMap, metadata: {name: bgpextras, namespace: metallb-system}, data: {extras: router ospf}}'
    const script = `cd /dev/shm && echo '${extras}' > a.yaml && ! ferrule check --objects . --namespace metallb-system`
    assert.match(await pod.exec('sh', '-c', script), /FRR 10\S+ rejects the line: it is for ospfd/)
  })

  test('Node is the first process, and runs with the settings that limit its memory', async () => {
    const args = ['standalone', '--objects=/app/manifests/samples/demo', '--port=0']
    await using pod = await startAlone(cluster, podWith('speaker', { args }))
    const first = await eventually(async () => {
      const output = await pod.exec('cat', '/proc/1/cmdline')
      assert.match(output, /ferrule\.js/)
      return output.split('\0')
    })
    assert.equal(first[0], 'node')
    assert.ok(first.includes('--max-semi-space-size=2'), first.join(' '))
    assert.match(await pod.exec('cat', '/proc/1/environ'), /MALLOC_ARENA_MAX=1/)
  })

  test('the speaker’s container has ping, nc, ip and ls for people who look for a fault', async () => {
    await using pod = await startAlone(cluster, podWith('speaker', IDLE))
    assert.match(await pod.exec('ping', '-c1', '-n', '127.0.0.1'), / 0% packet loss/)
    assert.match(await pod.exec('ip', '-j', 'address'), /"local":"127.0.0.1"/)
    await pod.exec('sh', '-c', 'nc -lk 127.0.0.1 1790 > /dev/null 2>&1 &')
    await eventually(() => pod.exec('nc', '-z', '127.0.0.1', '1790'))
    await assert.rejects(pod.exec('nc', '-zv', '127.0.0.1', '1791'), /Connection refused/)
    assert.match(await pod.exec('ls', '/app/manifests'), /^controller$/m)
  })

  for (const row of rows.filter(({ container }) => container === 'frr')) {
    test(`without ${row.capability} for frr: ${row.outcome}`, async () => {
      await using pod = await startAlone(cluster, podWith('frr', without(row.capability, 'frr')))
      const [named = ''] = row.outcome.split(' do not start')
      await eventually(async () => {
        const logs = await pod.logs()
        // Daemons also count as down before their first start, so the log has to show that they were tried.
        for (const daemon of named.split(', ')) {
          assert.ok(logs.includes(`Failed to start ${daemon}!`), logs)
        }
        assert.ok(logs.includes(row.message), logs)
        const down = (await daemonStates(pod)).filter(([, state]) => state === 'Down')
        assert.deepEqual(
          down.map(([daemon]) => daemon),
          named.split(', ').sort(),
        )
      })
      await assert.rejects(probe(pod), 'the probe fails')
    })
  }

  for (const row of rows.filter(({ container }) => container === 'speaker')) {
    test(`without ${row.capability} for the speaker: ${row.outcome}`, async () => {
      await using whole = await startAlone(cluster, podWith('speaker', IDLE))
      assert.equal(await openPacketSocket(whole), 'opened')
      const change = { ...IDLE, ...without(row.capability, 'speaker') }
      await using pod = await startAlone(cluster, podWith('speaker', change))
      assert.equal(await openPacketSocket(pod), row.message)
    })
  }

  test('ping needs NET_RAW unless the node’s ping_group_range allows it', async () => {
    const ping = ['ping', '-c1', '-n', '127.0.0.1']
    const change = { ...IDLE, ...without('NET_RAW', 'speaker') }
    await using pod = await startAlone(cluster, podWith('speaker', change))
    const range = await pod.exec('cat', '/proc/sys/net/ipv4/ping_group_range')
    const [first, last] = range.split(/\s+/).map(Number)
    const hasZero = first! <= 0 && last! >= 0
    if (hasZero) assert.match(await pod.exec(...ping), / 0% packet loss/)
    else await assert.rejects(pod.exec(...ping), /Operation not permitted/)
  })
})

/** Runs the command of FRR's liveness probe. Throws when it fails. */
async function probe(pod: LonePod): Promise<void> {
  await pod.exec(...(containerOf('frr').livenessProbe?.exec?.command ?? []))
}

async function allDaemonsUp(pod: LonePod): Promise<void> {
  const up = ['bfdd', 'bgpd', 'mgmtd', 'staticd', 'zebra'].map((daemon) => [daemon, 'Up'])
  await eventually(async () => assert.deepEqual(await daemonStates(pod), up))
}

/** Each daemon of FRR with `Up` or `Down`, sorted: their order depends on FRR's version. */
async function daemonStates(pod: LonePod): Promise<(string | undefined)[][]> {
  const output = await pod.exec('vtysh', '-d', 'watchfrr', '-c', 'show watchfrr')
  const states = output.matchAll(/^ {2}(\w+) +(\w+)/gm)
  return [...states].map(([, daemon, state]) => [daemon, state]).sort()
}

/** Opens a packet socket through koffi, as the speaker does. Returns `opened` or the kernel's error text. */
async function openPacketSocket(pod: LonePod): Promise<string> {
  const script = `
    const koffi = require('/app/dist/node_modules/koffi')
    const libc = koffi.load('libc.so.6')
    const socket = libc.func('int socket(int, int, int)')
    const strerror = libc.func('const char *strerror(int)')
    const [AF_PACKET, SOCK_RAW] = [17, 3]
    console.log(socket(AF_PACKET, SOCK_RAW, 0) < 0 ? strerror(koffi.errno()) : 'opened')`
  return await pod.exec('node', '--eval', script)
}
