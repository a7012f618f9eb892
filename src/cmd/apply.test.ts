import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PEER, servingCluster } from '../../test/support/api-server/serving-cluster.ts'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import { runCommand } from '../../test/support/harness/run-command.ts'
import { raw } from '../../test/support/objects/build.ts'
import { read } from '../../test/support/repository/source.ts'

const PAGE = 'docs/operations/changes.md'

async function dryRun(objects: readonly object[], ...args: string[]) {
  await using cluster = await servingCluster()
  const config = {
    'current-context': 'c',
    contexts: [{ name: 'c', context: { cluster: 'c', user: 'u' } }],
    clusters: [
      { name: 'c', cluster: { server: cluster.server.url, 'insecure-skip-tls-verify': true } },
    ],
    users: [{ name: 'u', user: {} }],
  }
  using files = temporaryFolder({
    config: JSON.stringify(config),
    'network.yaml': objects.map((object) => JSON.stringify(object)).join('\n---\n'),
  })
  const places = ['-f', files.path('network.yaml'), '--kubeconfig', files.path('config')]
  const result = await runCommand('apply', ...places, '--dry-run', ...args)
  assert.deepEqual(cluster.writes(), {})
  return result
}

test('a dry run prints what the manual shows', async () => {
  const { stdout, exitCode } = await dryRun([
    raw('BGPPeer', 'router', { spec: { ...PEER, ebgpMultiHop: true } }),
    raw('BGPAdvertisement', 'all', { spec: { peers: ['ruoter'] } }),
  ])
  const [, shown] = /\$ ferrule apply -f network\.yaml --dry-run\n([^`]+)\n```/.exec(read(PAGE))!
  assert.deepEqual({ stdout, exitCode }, { stdout: shown, exitCode: 1 })
})

function secretWith(name: string, password: string) {
  const body = { type: 'kubernetes.io/basic-auth', stringData: { password } }
  return raw('Secret', name, body, { namespace: 'metallb-system' })
}

test('a peer can move to a copy of its Secret, and restarts if the original changes first', async () => {
  const peer = raw('BGPPeer', 'router', { spec: { ...PEER, passwordSecret: { name: 'copy' } } })
  const move = [secretWith('copy', 'old'), peer]
  assert.match((await dryRun(move)).stdout, /no session would restart/)
  const { stdout } = await dryRun([...move, secretWith('bgp', 'new')])
  assert.match(stdout, /would restart on nodes n1, n2/)
})

test('a new password restarts sessions, fails only with --strict, and is not printed', async () => {
  const secret = secretWith('bgp', 'hunter2')
  const { stdout, exitCode } = await dryRun([secret], '-o', 'json')
  assert.equal(exitCode, 0)
  assert.doesNotMatch(stdout, /hunter2/)
  const { sessions, ...rest } = JSON.parse(stdout)
  assert.deepEqual(rest, {
    isRejected: false,
    problems: [],
    warnings: [],
    objects: [],
    services: [],
  })
  const restart = { peer: 'router', neighbor: '192.0.2.1', effect: 'restarts' }
  assert.partialDeepStrictEqual(sessions, [
    { node: 'n1', ...restart },
    { node: 'n2', ...restart },
  ])
  assert.equal((await dryRun([secret], '--strict')).exitCode, 1)
})

test('an invalid object is a problem in the JSON, too', async () => {
  const pool = raw('IPAddressPool', 'lan', { spec: { addresses: ['nonsense'] } })
  const { stdout, exitCode } = await dryRun([pool], '-o', 'json')
  assert.equal(exitCode, 1)
  assert.partialDeepStrictEqual(JSON.parse(stdout), {
    isRejected: true,
    problems: [{ name: 'lan', path: 'spec.addresses[0]' }],
  })
})
