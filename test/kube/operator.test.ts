// Drill: install. The operator at a real API server with real controllers. One MetalLB object becomes Pods on nodes.
// The operator applies its changes, corrects drift, reports mistakes, and removes the installation with the object.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { story } from '../support/harness/story.ts'
import { INSTALLATION_FIELDS, valueAt } from '../support/installation/installation-fields.ts'
import {
  ACCOUNT,
  INSTALLATION,
  NAMESPACE,
  type OperatedCluster,
  type OperatorRequest,
  operatorRequests,
  startOperatedCluster,
} from './support/operated-cluster.ts'
import {
  CLASSES,
  FORBIDDEN,
  LEFTOVERS,
  type NamespacedObject,
  OWNER,
  permissionsIn,
  REJECTED_SPECS,
  UNRELATED_OBJECTS,
  USER_OBJECTS,
} from './support/operator-objects.ts'
import { skipWithoutControllers } from './support/programs.ts'

const OBJECTS = [
  ...['configmap/frr-startup', 'configmap/metallb-excludel2', 'daemonset.apps/speaker'],
  ...['deployment.apps/controller', 'poddisruptionbudget.policy/controller'],
  ...['secret/metallb-webhook-cert', 'service/controller-monitor-service'],
  ...['service/metallb-webhook-service', 'service/speaker-monitor-service'],
]
const OWNED = ['secrets', 'poddisruptionbudgets']
const FOR_MOVE = /memberlist$|^(?:frr-k8s|metallb-operator)-.*webhook-configuration$/
const HOOKS =
  'validatingwebhookconfiguration.admissionregistration.k8s.io/metallb-webhook-configuration'

suite('the operator', { skip: await skipWithoutControllers() }, () => {
  const folder = temporaryFolder()
  let cluster: OperatedCluster
  /** The Pod templates of the workloads without any settings. */
  let plain: Record<string, unknown>

  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    cluster = await startOperatedCluster(folder.dir)
    await cluster.start('operator-1')
    await cluster.server.apply(USER_OBJECTS)
    await cluster.server.apply(CLASSES)
  })
  after(async () => {
    await cluster?.[Symbol.asyncDispose]()
    folder[Symbol.dispose]()
  })

  /** Applies the MetalLB object. Leaves out an empty spec: an apply would turn it into null, which is rejected. */
  const configure = async (spec: object) => {
    const written = Object.keys(spec).length > 0 ? { ...INSTALLATION, spec } : INSTALLATION
    await cluster.server.apply(JSON.stringify(written), '--force-conflicts')
  }
  const names = async (...what: string[]) =>
    (await cluster.server.kubectl('get', '-n', NAMESPACE, '-o', 'name', ...what))
      .split('\n')
      .filter(Boolean)
  const workload = async (key: string) => await cluster.get(key.replace('/', '.apps/'))
  /** The nodes of all Pods that are not being deleted. */
  const nodesOf = async (component: string): Promise<string[]> => {
    const { items } = await cluster.get('pods', '-l', `component=${component}`)
    const staying = items.filter((pod: Pod) => !pod.metadata.deletionTimestamp)
    return staying.map((pod: Pod) => pod.spec.nodeName ?? 'none').sort()
  }
  const conditionsOf = async (name = 'metallb') => {
    const { metadata, status } = await cluster.get('metallb', name)
    const conditions: ConditionOf[] = status?.conditions ?? []
    const found = Object.fromEntries(conditions.map((one) => [one.type, one]))
    return { generation: metadata.generation, conditions, ...found } as Conditions
  }
  const untilAvailable = async (pattern = /ready/) =>
    await eventually(async () => {
      const found = await conditionsOf()
      const { status, message, observedGeneration } = found.Available ?? {}
      assert.deepEqual([status, observedGeneration], ['True', found.generation], message)
      assert.match(message ?? '', pattern)
      return found
    })

  step('without a MetalLB object the operator installs nothing', async () => {
    assert.deepEqual(await names('deployments,daemonsets'), [])
  })

  step('one MetalLB object installs everything, and its conditions say when it runs', async () => {
    await configure({})
    await eventually(async () => assert.deepEqual(await installedNames(), OBJECTS))
    const { conditions } = await untilAvailable()
    assert.deepEqual(
      conditions.map(({ type, status, reason }) => `${type} ${status} ${reason}`),
      [
        ...['Available True AllReady', 'Upgradeable True AllReady'],
        ...['Progressing False AllReady', 'Degraded False AllReady'],
      ],
    )
    assert.equal(
      conditions[0]?.message,
      'Deployment controller: 2 of 2 ready; DaemonSet speaker: 3 of 3 ready',
    )
    plain = await templates()
  })

  const installedNames = async () => {
    const all = await names(
      'deployments,daemonsets,configmaps,services,secrets,poddisruptionbudgets',
    )
    return all.filter((name) => !/kube-root-ca|bgpextras|secret\/tor/.test(name)).sort()
  }
  const templates = async (): Promise<Record<string, unknown>> => {
    const both = await Promise.all(['Deployment/controller', 'DaemonSet/speaker'].map(workload))
    return Object.fromEntries(both.map(({ kind, spec }) => [kind, spec.template]))
  }

  step('kubectl shows a Deployment, and a DaemonSet on every node', async () => {
    const shown = await cluster.server.kubectl('get', 'deployment', '-n', NAMESPACE, 'controller')
    assert.match(shown, /^NAME +READY +UP-TO-DATE +AVAILABLE +AGE\ncontroller +2\/2 +2 +2 /)
    const daemons = await cluster.server.kubectl('get', 'daemonset', '-n', NAMESPACE, 'speaker')
    assert.match(daemons, /\nspeaker +3 +3 +3 +3 /)
    assert.deepEqual(await nodesOf('speaker'), ['n1', 'n2', 'n3'])
    const table = await cluster.server.kubectl('get', 'metallb', '-n', NAMESPACE)
    assert.match(
      table,
      /^NAME +AVAILABLE +DEGRADED +PROGRESSING +AGE\nmetallb +True +False +False /,
    )
  })

  step('the Pods use the images from the operator’s environment', async () => {
    const { spec } = await workload('DaemonSet/speaker')
    const { initContainers, containers } = spec.template.spec
    const images = [...initContainers, ...containers].map(({ image }: { image: string }) => image)
    const [frr, ferrule] = [
      'registry.example:5000/ferrule-frr:v1',
      'registry.example:5000/ferrule:v1',
    ]
    assert.deepEqual(images, [frr, ferrule, frr])
  })

  step('without a change the operator writes nothing', async () => {
    const versions = async () => {
      const { items } = await cluster.get(
        'deployments,daemonsets,configmaps,services,metallbs,events',
      )
      return items.map(({ metadata }: Pod) => `${metadata.name} ${metadata.resourceVersion}`)
    }
    const renewals = async () =>
      (await cluster.get('lease', 'metallb.io.metallboperator')).spec.renewTime
    // Kubernetes writes the status of the DaemonSet once more, when its Pods have been ready for minReadySeconds.
    await eventually(
      async () => assert.equal((await workload('DaemonSet/speaker')).status.numberAvailable, 3),
      120_000,
    )
    const before = await versions()
    const [first, requests] = [await renewals(), cluster.log.length]
    await eventually(async () => assert.notEqual(await renewals(), first))
    assert.deepEqual(await versions(), before)
    assert.equal(cluster.log.length, requests)
  })

  step(
    'the operator deletes leftovers of MetalLB’s operator, and keeps users’ objects',
    async () => {
      const { metadata } = await cluster.get('metallb', 'metallb')
      const owner = { ...OWNER, uid: metadata.uid }
      const owned = (object: NamespacedObject) => ({
        ...object,
        metadata: { ...object.metadata, ownerReferences: [owner] },
      })
      const items = [...LEFTOVERS.map(owned), ...UNRELATED_OBJECTS]
      await cluster.server.apply(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }))
      await eventually(async () => {
        for (const { kind, metadata } of LEFTOVERS) {
          await assert.rejects(cluster.get(kind, metadata.name), /NotFound/)
          const { items } = await cluster.get('events', '--field-selector=reason=Removed')
          const messages = items.map(({ message }: { message: string }) => message).join('; ')
          assert.ok(messages.includes(`${kind} ${metadata.name}`), messages)
        }
      })
      for (const { kind, metadata } of UNRELATED_OBJECTS) await cluster.get(kind, metadata.name)
      const names = UNRELATED_OBJECTS.map(({ kind, metadata }) => `${kind}/${metadata.name}`)
      await cluster.server.kubectl('delete', '-n', NAMESPACE, ...names)
    },
  )

  for (const { field, spec, shows, note } of INSTALLATION_FIELDS) {
    step(`field: ${field}`, async () => {
      await configure(spec)
      await eventually(async () => {
        for (const { object, path, value } of shows) {
          assert.deepEqual(valueAt(await workload(object), path), value)
        }
        const { generation, conditions } = await conditionsOf()
        assert.equal(conditions[0]?.observedGeneration, generation)
      })
      if (note) await untilAvailable(new RegExp(RegExp.escape(`Without effect here: ${note}`)))
      if (shows.length === 0) assert.deepEqual(await templates(), plain)
    })
  }

  step('speakers without a hostPath get one only when the object asks for it', async () => {
    const hostPathsWith = async (spec: object) => {
      await configure(spec)
      await eventually(async () => {
        const { generation, conditions } = await conditionsOf()
        assert.equal(conditions[0]?.observedGeneration, generation)
      })
      return JSON.stringify(await templates()).match(/"hostPath"/g)?.length ?? 0
    }
    assert.equal(await hostPathsWith({ speakerStateVolume: 'emptyDir' }), 0)
    assert.equal(await hostPathsWith({}), 0)
    assert.equal(await hostPathsWith({ speakerStateVolume: 'hostPath' }), 1)
  })

  step('removing all settings restores the original templates', async () => {
    await configure({})
    await eventually(async () => assert.deepEqual(await templates(), plain))
  })

  step('with a node selector, speakers run only on the selected nodes', async () => {
    await configure({ nodeSelector: { rack: 'left' } })
    await eventually(async () => assert.deepEqual(await nodesOf('speaker'), ['n1', 'n2']))
    await untilAvailable(/DaemonSet speaker: 2 of 2 ready/)
  })

  step('a taint removes the speaker from its node, and a toleration restores it', async () => {
    await cluster.server.kubectl('taint', 'node', 'n3', 'Example=yes:NoExecute')
    await configure({})
    await eventually(async () => assert.deepEqual(await nodesOf('speaker'), ['n1', 'n2']))
    await configure({
      speakerTolerations: [{ key: 'Example', operator: 'Exists', effect: 'NoExecute' }],
    })
    await eventually(async () => assert.deepEqual(await nodesOf('speaker'), ['n1', 'n2', 'n3']))
    await cluster.server.kubectl('taint', 'node', 'n3', 'Example-')
    await configure({})
    await untilAvailable(/DaemonSet speaker: 3 of 3 ready/)
  })

  step(
    'Degraded reports a selector without nodes, a missing priority class and a rejected object',
    async () => {
      await configure({ nodeSelector: { rack: 'nowhere' } })
      const degraded = async (pattern: RegExp) =>
        await eventually(async () => {
          const { Degraded } = await conditionsOf()
          assert.equal(Degraded?.status, 'True')
          assert.match(Degraded?.message ?? '', pattern)
        })
      await degraded(/DaemonSet speaker: no node qualifies/)
      await configure({ controllerConfig: { priorityClassName: 'nobody-knows' } })
      await degraded(
        /Deployment controller: FailedCreate: .*no PriorityClass with name nobody-knows/,
      )
      await configure({
        controllerConfig: { resources: { requests: { cpu: '200m' }, limits: { cpu: '100m' } } },
      })
      await degraded(
        /cannot apply Deployment controller: .*must be less than or equal to cpu limit/,
      )
      await configure({})
      await untilAvailable()
    },
  )

  step('Degraded names the Pod, node and container of an image that cannot be pulled', async () => {
    const { items } = await cluster.get('pods', '-l', 'component=speaker')
    const { name } = items[0].metadata
    const state = { waiting: { reason: 'ImagePullBackOff', message: 'no such image' } }
    const container = { image: 'frr', imageID: '', ready: false, restartCount: 0, lastState: {} }
    const setStatuses = (containerStatuses: object[]) => {
      const body = JSON.stringify({ status: { containerStatuses } })
      const how = ['--subresource=status', '--type=merge', '-p', body]
      return cluster.server.kubectl('patch', 'pod', name, '-n', NAMESPACE, ...how)
    }
    await setStatuses([{ ...container, name: 'frr', state }])
    await eventually(async () => {
      const { Degraded } = await conditionsOf()
      assert.deepEqual([Degraded?.status, Degraded?.reason], ['True', 'PodsFailing'])
      const expected = `Pod ${name} on ${items[0].spec.nodeName}: container frr: ImagePullBackOff: no such image`
      assert.ok(Degraded?.message.startsWith(expected), Degraded?.message)
    })
    await setStatuses([])
    await untilAvailable()
  })

  for (const [what, spec, sentence] of REJECTED_SPECS) {
    step(`the API server rejects ${what}`, async () => {
      await assert.rejects(configure(spec), sentence)
    })
  }

  step(
    'the operator may not grant permissions, not even to itself, and may not read Secrets',
    async () => {
      const may = async (...what: string[]) => {
        const ask = ['auth', 'can-i', ...what, '-n', NAMESPACE, `--as=${ACCOUNT}`]
        return await cluster.server.kubectl(...ask).catch((error: Error) => error.message)
      }
      assert.equal((await may('patch', 'daemonsets/speaker')).trim(), 'yes')
      for (const what of FORBIDDEN) assert.doesNotMatch(await may(...what), /^yes/, what.join(' '))
    },
  )

  for (const [what, change] of [
    ['a changed replica count', ['scale', 'deployment', 'controller', '--replicas=5']],
    ['a changed image', ['set', 'image', 'daemonset/speaker', 'speaker=evil.example/image']],
    ['a deleted ConfigMap', ['delete', 'configmap', 'frr-startup']],
    ['a deleted Deployment', ['delete', 'deployment', 'controller']],
    ['a deleted webhook', ['delete', HOOKS]],
    [
      'a removed label',
      ['label', 'service', 'metallb-webhook-service', 'app.kubernetes.io/managed-by-'],
    ],
    ['a changed selector', ['set', 'selector', 'service', 'metallb-webhook-service', 'app=other']],
  ] as const) {
    step(`the operator restores ${what}`, async () => {
      const [, kind] = change
      const object = () => cluster.get(...readBack(change))
      const before = shapeOf(await object())
      await cluster.server.kubectl(...change, '-n', NAMESPACE)
      await eventually(async () => assert.deepEqual(shapeOf(await object()), before, kind))
    })
  }

  step('the operator keeps annotations that users add to its objects', async () => {
    await cluster.server.kubectl(
      'annotate',
      'deployment',
      'controller',
      '-n',
      NAMESPACE,
      'team=network',
    )
    await configure({ controllerConfig: { annotations: { a: 'b' } } })
    await eventually(async () => {
      const { metadata, spec } = await workload('Deployment/controller')
      assert.equal(spec.template.metadata.annotations.a, 'b')
      assert.equal(metadata.annotations.team, 'network')
    })
    await configure({})
  })

  step('the API server rejects a second MetalLB object', async () => {
    const second = { ...INSTALLATION, metadata: { ...INSTALLATION.metadata, name: 'second' } }
    await assert.rejects(
      cluster.server.apply(JSON.stringify(second)),
      /the one installation of a namespace is named "metallb"/,
    )
  })

  step(
    'a second MetalLB object from before that rule gets a condition: it has no effect',
    async () => {
      const path = '/spec/versions/0/schema/openAPIV3Schema/x-kubernetes-validations'
      const crd = await cluster.get('crd', 'metallbs.metallb.io')
      const rules = valueAt(
        crd,
        path
          .slice(1)
          .split('/')
          .map((step) => (/^\d+$/.test(step) ? Number(step) : step)),
      )
      const patch = (...steps: object[]) =>
        cluster.server.kubectl(
          'patch',
          'crd',
          'metallbs.metallb.io',
          '--type=json',
          '-p',
          JSON.stringify(steps),
        )
      await patch({ op: 'remove', path })
      const second = { ...INSTALLATION, metadata: { ...INSTALLATION.metadata, name: 'second' } }
      await eventually(() => cluster.server.apply(JSON.stringify(second)))
      await patch({ op: 'add', path, value: rules })
      await eventually(async () => {
        const { Degraded, Available } = await conditionsOf('second')
        assert.deepEqual([Degraded?.status, Available?.status], ['True', 'False'])
        assert.equal(Degraded?.reason, 'IncorrectMetalLBResourceName')
        assert.match(
          Degraded?.message ?? '',
          /^MetalLB "second" has no effect: .* the object "metallb"/,
        )
      })
      // The operator must still be able to write this status now that the rule applies again.
      await cluster.server.kubectl('label', 'metallb', 'second', '-n', NAMESPACE, 'is=late')
      await cluster.server.kubectl('delete', 'metallb', 'second', '-n', NAMESPACE)
      await untilAvailable()
    },
  )

  step('an external frr-k8s is reported as not supported, and changes nothing', async () => {
    const before = await templates()
    await configure({
      bgpBackend: 'frr-k8s-external',
      frrk8sConfig: { namespace: 'frr-k8s-system' },
      nodeSelector: { rack: 'left' },
    })
    await eventually(async () => {
      const { Degraded, Available } = await conditionsOf()
      assert.deepEqual([Degraded?.status, Available?.status], ['True', 'False'])
      assert.equal(Degraded?.reason, 'BGPBackendNotServed')
    })
    assert.deepEqual(await templates(), before)
    await configure({})
    await untilAvailable()
  })

  step('a second operator waits, and takes over when the first ends', async () => {
    await cluster.start('operator-2')
    const holder = async () =>
      (await cluster.get('lease', 'metallb.io.metallboperator')).spec.holderIdentity
    assert.equal(await holder(), 'operator-1')
    await cluster.stop('operator-1')
    await eventually(async () => assert.equal(await holder(), 'operator-2'))
    await cluster.server.kubectl('delete', 'configmap', 'frr-startup', '-n', NAMESPACE)
    await eventually(() => cluster.get('configmap', 'frr-startup'))
  })

  step('the events of the MetalLB object show its progress', async () => {
    const { items } = await cluster.get('events', '--field-selector=involvedObject.kind=MetalLB')
    const reasons = new Set(items.map(({ reason }: { reason: string }) => reason))
    for (const reason of ['Progressing', 'Available', 'Degraded'])
      assert.ok(reasons.has(reason), reason)
  })

  step(
    'deleting the MetalLB object removes the installation, and keeps users’ objects',
    async () => {
      await cluster.server.kubectl('delete', 'metallb', 'metallb', '-n', NAMESPACE)
      await eventually(async () => {
        assert.deepEqual(await installedNames(), [])
        assert.deepEqual(await names('pods'), [])
        assert.deepEqual(await names('leases'), [
          'lease.coordination.k8s.io/metallb.io.metallboperator',
        ])
        await assert.rejects(cluster.server.kubectl('get', HOOKS), /NotFound/)
      })
      assert.deepEqual(await names('ipaddresspools,bgppeers,bgpadvertisements,secrets'), [
        ...['ipaddresspool.metallb.io/pool', 'bgppeer.metallb.io/tor'],
        ...['bgpadvertisement.metallb.io/all', 'secret/tor'],
      ])
      await cluster.get('configmap', 'bgpextras')
      await cluster.get('crd', 'bgppeers.metallb.io')
    },
  )

  step('the operator uses every permission that it has', async () => {
    const roles = await Promise.all([
      cluster.get('role', 'operator'),
      cluster.get('clusterrole', 'metallb-system:operator'),
    ])
    const requests = await operatorRequests(cluster.server)
    const unused = roles
      .flatMap(({ rules }) => rules.flatMap(permissionsIn))
      // This cluster lacks the API. olm.test.ts has it.
      .filter(({ group }: OperatorRequest) => group !== 'security.openshift.io')
      // operator-adoption.test.ts needs these.
      .filter(({ name }: OperatorRequest) => !FOR_MOVE.test(name))
      // The operator never deletes these. Some API servers ask for this permission when it becomes their owner.
      .filter(
        ({ verb, resource }: OperatorRequest) => verb !== 'delete' || !OWNED.includes(resource),
      )
      .filter(
        (permission: OperatorRequest) =>
          !requests.some(
            ({ verb, group, resource, name }) =>
              [verb, group, resource].join() ===
                [permission.verb, permission.group, permission.resource].join() &&
              (permission.name === '' || name === permission.name),
          ),
      )
    assert.deepEqual(unused, [])
  })

  step('a new MetalLB object installs everything again', async () => {
    await configure({})
    await untilAvailable()
    assert.deepEqual(await installedNames(), OBJECTS)
  })
})

interface Pod {
  readonly metadata: {
    readonly name: string
    readonly resourceVersion?: string
    readonly deletionTimestamp?: string
  }
  readonly spec: { readonly nodeName?: string }
}

interface ConditionOf {
  readonly type: string
  readonly status: string
  readonly reason: string
  readonly message: string
  readonly observedGeneration: number
}

interface Conditions {
  readonly generation: number
  readonly conditions: readonly ConditionOf[]
  readonly Available?: ConditionOf
  readonly Degraded?: ConditionOf
}

/** `scale deployment controller …` → `deployment controller`. */
function readBack(change: readonly string[]): string[] {
  const words = change
    .slice(/^(set)$/.test(change[0]!) ? 2 : 1)
    .filter((word) => !word.startsWith('--'))
  const [kind = '', name] = words
  return kind.includes('/') ? [kind] : [kind, name!]
}

/** The fields that the operator sets. */
function shapeOf({
  metadata: { labels },
  spec,
  data,
  webhooks,
}: {
  readonly metadata: { readonly labels?: unknown }
  readonly spec?: { readonly clusterIP?: string; readonly clusterIPs?: string[] }
  readonly data?: unknown
  readonly webhooks?: unknown
}) {
  const { clusterIP, clusterIPs, ...rest } = spec ?? {}
  return { labels, spec: rest, data, webhooks }
}
