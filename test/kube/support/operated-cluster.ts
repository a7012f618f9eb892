// A cluster in which the operator runs as a process, with only the permissions of its account. The API server, the
// controllers and the scheduler are real, the kubelet is fake, and nodes are only objects.

import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { eventually } from '../../support/harness/eventually.ts'
import { freePort } from '../../support/harness/free-port.ts'
import { listOf } from '../../support/installation/olm-bundle.ts'
import { MAIN } from '../../support/repository/program.ts'
import { ROOT } from '../../support/repository/source.ts'
import { type ApiServer, startApiServer } from './api-server.ts'
import { startControllerManager } from './controller-manager.ts'
import { startFakeKubelet } from './fake-kubelet.ts'
import { addNodes } from './nodes.ts'
import { startScheduler } from './scheduler.ts'

export const NAMESPACE = 'metallb-system'
const accountIn = (namespace: string) => `system:serviceaccount:${namespace}:metallb-operator`
export const ACCOUNT = accountIn(NAMESPACE)

export const INSTALLATION = {
  apiVersion: 'metallb.io/v1beta1',
  kind: 'MetalLB',
  metadata: { name: 'metallb', namespace: NAMESPACE },
}

export interface OperatedCluster extends AsyncDisposable {
  readonly server: ApiServer
  /** The log lines of all operators since the start of the cluster. */
  readonly log: readonly string[]
  /** Starts one more operator, with these flags after the usual ones. */
  start(name: string, ...flags: string[]): Promise<void>
  stop(name: string): Promise<void>
  // biome-ignore lint/suspicious/noExplicitAny: each kind has a shape of its own.
  get(...what: string[]): Promise<any>
}

/** What OLM would create, instead of the operator's manifests. */
export interface UnpackedBundle {
  readonly namespace: string
  readonly objects: readonly object[]
}

/** The new cluster has the operator's CRDs and permissions, but no operator runs yet. */
export async function startOperatedCluster(
  dir: string,
  bundle?: UnpackedBundle,
): Promise<OperatedCluster> {
  const namespace = bundle?.namespace ?? NAMESPACE
  await using stack = new AsyncDisposableStack()
  // OpenShift has this plugin on. It asks for `delete` of whoever changes the owner of an existing object.
  const plugin = '--enable-admission-plugins=OwnerReferencesPermissionEnforcement'
  const flags = [...(await auditFlags(dir)), plugin]
  const server = stack.use(await startApiServer({ dir, users: [accountIn(namespace)], flags }))
  await prepare(server, bundle)
  stack.use(await startControllerManager(server))
  stack.use(await startScheduler(server))
  stack.use(await startFakeKubelet(server, { namespace, exclusive: [] }))
  await addNodes(
    server,
    ['n1', 'n2', 'n3'].map((name, at) => ({
      name,
      address: `192.0.2.${11 + at}`,
      labels: { rack: at < 2 ? 'left' : 'right' },
    })),
  )
  const operators = new Map<string, ChildProcess>()
  stack.defer(async () => {
    await Promise.all([...operators.values()].map(end))
  })
  const log: string[] = []
  const open = stack.move()
  return {
    server,
    log,
    start: async (name, ...flags) => {
      operators.set(name, await startOperator(server, { name, namespace, flags, log }))
    },
    stop: async (name) => {
      const one = operators.get(name)
      operators.delete(name)
      if (one) await end(one)
    },
    get: async (...what) =>
      JSON.parse(await server.kubectl('get', '-n', namespace, ...what, '-o', 'json')),
    [Symbol.asyncDispose]: () => open.disposeAsync(),
  }
}

/** Makes the API server log every request of the operator. */
async function auditFlags(dir: string): Promise<string[]> {
  await mkdir(dir, { recursive: true })
  const policy = {
    apiVersion: 'audit.k8s.io/v1',
    kind: 'Policy',
    omitStages: ['RequestReceived'],
    rules: [{ level: 'Metadata', users: [ACCOUNT] }, { level: 'None' }],
  }
  await writeFile(join(dir, 'audit.yaml'), JSON.stringify(policy))
  return ['--audit-policy-file=audit.yaml', `--audit-log-path=${AUDIT_LOG}`]
}

const AUDIT_LOG = 'audit.log'

export interface OperatorRequest {
  readonly verb: string
  readonly group: string
  readonly resource: string
  readonly name: string
}

/** Every request of the operator until now. A patch that created its object also counts as a create. */
export async function operatorRequests(server: ApiServer): Promise<OperatorRequest[]> {
  const lines = (await readFile(join(server.dir, AUDIT_LOG), 'utf8')).split('\n').filter(Boolean)
  return lines.flatMap((line): OperatorRequest[] => {
    const { verb, objectRef, responseStatus } = JSON.parse(line)
    // A question about the groups of the API names no resource.
    if (!objectRef) return []
    const { apiGroup = '', resource, subresource, name = '' } = objectRef
    const whole = subresource ? `${resource}/${subresource}` : resource
    const asked = { verb, group: apiGroup, resource: whole, name }
    const isMade = verb === 'patch' && responseStatus?.code === 201
    return isMade ? [asked, { ...asked, verb: 'create' }] : [asked]
  })
}

/** Installs everything from the operator's manifests except its Deployment, because the operator is a process here. */
async function prepare(server: ApiServer, bundle: UnpackedBundle | undefined): Promise<void> {
  const namespace = bundle?.namespace ?? NAMESPACE
  if (bundle) {
    await server.kubectl('create', 'namespace', namespace)
    await server.apply(listOf(bundle.objects), '-n', namespace)
  } else {
    await server.kubectl('apply', '--server-side', '-f', join(ROOT, 'manifests/operator.yaml'))
  }
  await server.crdsEstablished()
  const deployment = ['deployment', 'metallb-operator-controller-manager']
  await server.kubectl('delete', '-n', namespace, ...deployment)
}

interface Started {
  readonly name: string
  readonly namespace: string
  readonly flags: readonly string[]
  readonly log: string[]
}

async function startOperator(server: ApiServer, { name, namespace, flags, log }: Started) {
  const { kubeconfig } = await server.access(accountIn(namespace))
  const port = await freePort()
  const args = [MAIN, 'operator', `--port=${port}`, `--pod-name=${name}`, ...flags]
  const env = {
    PATH: process.env.PATH,
    KUBECONFIG: kubeconfig,
    OPERATOR_NAMESPACE: namespace,
    CONTROLLER_IMAGE: 'registry.example:5000/ferrule:v1',
    SPEAKER_IMAGE: 'registry.example:5000/ferrule:v1',
    FRR_IMAGE: 'registry.example:5000/ferrule-frr:v1',
  }
  const child = spawn(process.execPath, args, {
    cwd: ROOT,
    env,
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  createInterface({ input: child.stdout! }).on('line', (line) => log.push(line))
  await eventually(async () => {
    if (child.exitCode !== null) throw new Error(`the operator ended: ${log.slice(-3).join('\n')}`)
    const { status } = await fetch(`http://127.0.0.1:${port}/readyz`)
    if (status !== 200) throw new Error(`not ready: ${status}`)
  })
  return child
}

/** Sends SIGTERM and waits until the process has ended. */
export async function end(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return
  const ended = once(child, 'exit')
  child.kill('SIGTERM')
  await ended
}
