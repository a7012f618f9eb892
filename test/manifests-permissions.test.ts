// The permissions of containers and accounts in the manifests: each has a comment with its reason,
// and none is more than the code needs. test/kube/suites/permissions.ts asks a real
// API server.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { V1Capabilities, V1PolicyRule } from '@kubernetes/client-node'
import { parse } from 'yaml'
import { none } from './support/harness/offenders.ts'
import {
  containersOf,
  installed,
  optional,
  podOf,
  silentRules,
} from './support/installation/manifests.ts'
import { find, read } from './support/repository/source.ts'

const ALL = [...installed(), ...optional()]
const WORKLOADS = ALL.filter(({ kind }) => kind === 'Deployment' || kind === 'DaemonSet')
const ROLES = ALL.filter(({ kind }) => kind.endsWith('Role'))

test('every RBAC rule has a comment that explains it', () => {
  assert.equal(ROLES.length, 9)
  const paths = [...new Set(ROLES.map(({ path }) => path))]
  assert.deepEqual(paths.flatMap(silentRules), [])
})

test('no role contains a wildcard', () => {
  const hasWildcard = ({ apiGroups, resources, nonResourceURLs, verbs }: V1PolicyRule) =>
    [apiGroups, resources, nonResourceURLs, verbs].join().includes('*')
  const wide = ROLES.filter(({ object }) => object.rules.some(hasWildcard))
  none(
    wide.map(({ path, name }) => `${path}: ${name}`),
    'roles with a wildcard',
  )
})

/** The capabilities of each container. The manifests explain each one that is added. */
const CAPABILITIES: Readonly<Record<string, V1Capabilities>> = {
  controller: { drop: ['ALL'] },
  'cp-frr-files': { drop: ['ALL'] },
  speaker: { drop: ['ALL'], add: ['NET_RAW'] },
  frr: {
    drop: ['ALL'],
    add: ['NET_ADMIN', 'NET_RAW', 'NET_BIND_SERVICE', 'SYS_ADMIN', 'SETUID', 'SETGID'],
  },
}

for (const { name, securityContext, resources } of WORKLOADS.flatMap(containersOf)) {
  test(`container ${name} cannot change its image or gain privileges`, () => {
    assert.partialDeepStrictEqual(securityContext, {
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
    })
    assert.equal(securityContext?.privileged, undefined)
    assert.deepEqual(securityContext?.capabilities, CAPABILITIES[name])
  })

  test(`container ${name} requests CPU and memory, and has no CPU limit`, () => {
    assert.deepEqual(Object.keys(resources?.requests ?? {}).toSorted(), ['cpu', 'memory'])
    assert.equal(resources?.limits?.cpu, undefined)
  })
}

for (const workload of WORKLOADS) {
  const pod = podOf(workload)

  test(`${workload.name}: uses nothing of the node, except the speaker its network and one folder`, () => {
    const { hostNetwork = false, hostPID, hostIPC, shareProcessNamespace } = pod
    assert.equal(hostNetwork, workload.name === 'speaker')
    assert.deepEqual([hostPID, hostIPC, shareProcessNamespace], [undefined, undefined, undefined])
    const folders = (pod.volumes ?? []).flatMap(({ name, hostPath }) => {
      const users = containersOf(workload).filter(({ volumeMounts = [] }) =>
        volumeMounts.some((mount) => mount.name === name),
      )
      return hostPath ? [[hostPath.path, ...users.map((one) => one.name)]] : []
    })
    // FRR has no access to it: it has passwords of other routers than those of this node.
    assert.deepEqual(folders, workload.name === 'speaker' ? [['/var/lib/ferrule', 'speaker']] : [])
    assert.deepEqual(pod.securityContext?.seccompProfile, { type: 'RuntimeDefault' })
  })

  test(`${workload.name}: only the container ${workload.name} gets the token for the API server`, () => {
    const account = ALL.find(
      ({ kind, name }) => kind === 'ServiceAccount' && name === pod.serviceAccountName,
    )
    assert.equal(account!.object.automountServiceAccountToken, false)
    const token = pod.volumes!.find(({ projected }) =>
      projected?.sources?.some(({ serviceAccountToken }) => serviceAccountToken),
    )!
    const holders = containersOf(workload).filter(({ volumeMounts = [] }) =>
      volumeMounts.some((mount) => mount.name === token.name),
    )
    assert.deepEqual(
      holders.map(({ name }) => name),
      [workload.name],
    )
  })
}

test('the controller runs as the user nobody', () => {
  const { runAsNonRoot, runAsUser } = podOf(WORKLOADS[0]!).securityContext!
  assert.deepEqual([runAsNonRoot, runAsUser], [true, 65534])
})

test('no FRR daemon listens on TCP', () => {
  const { data } = parse(read('manifests/speaker/frr-startup.yaml'))
  const options = [...data.daemons.matchAll(/^(\w+)_options="(.*)"$/gm)].map(
    ([, daemon, flags]) => [daemon, flags] as const,
  )
  assert.deepEqual(
    options.map(([daemon]) => daemon),
    ['zebra', 'mgmtd', 'staticd', 'bgpd', 'bfdd'],
  )
  for (const [daemon, flags] of options) assert.match(flags, /(?:^| )-P 0(?: |$)/, daemon)
  assert.match(options.find(([daemon]) => daemon === 'bgpd')![1], / -p 0 /)
})

test('no manifest contains a number with a leading zero', () => {
  // kubectl reads 0440 as an octal number, YAML 1.2 as a decimal one.
  const found = find('manifests/**/*.yaml').filter((path) => /: 0\d+\s*$/m.test(read(path)))
  assert.deepEqual(found, [])
})
