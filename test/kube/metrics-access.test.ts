// Drill: kube. Proves who can read the metrics of a role in a cluster. A controller runs as a process with the
// permissions from the manifests, and a real API server checks the tokens of the callers.

import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { createPrivateKey, sign } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { request } from 'node:https'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { after, before, suite, test } from 'node:test'
import type { TLSSocket } from 'node:tls'
import { renewCertificates } from '../../src/webhook/certs.ts'
import { until } from '../../tools/lab/until.ts'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { freePort } from '../support/harness/free-port.ts'
import { MAIN } from '../support/repository/program.ts'
import { writeKubeconfig } from './support/access.ts'
import { type ApiServer, startApiServer } from './support/api-server.ts'
import { Gate } from './support/gate.ts'
import { skipWithoutKube } from './support/programs.ts'

const ROOT = join(import.meta.dirname, '../..')
const CONTROLLER = 'system:serviceaccount:metallb-system:controller'
const SERVED_AS = 'controller-monitor-service.metallb-system.svc'
/** The controller caches answers about tokens for ten seconds, so the test asks only every 200 ms. */
const RARELY = { everyMs: 200 }
const ACCOUNTS = `
apiVersion: v1
kind: Namespace
metadata: { name: monitoring }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: prometheus-k8s, namespace: monitoring }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: somebody, namespace: monitoring }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: leaving, namespace: monitoring }
`
const POOL = `
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: payroll, namespace: metallb-system }
spec: { addresses: [192.0.2.0/24] }
`
const NOTHING = { 'ca.crt': '', 'ca.key': '', 'tls.crt': '', 'tls.key': '' }
const makeCertificate = () => renewCertificates(Date.now(), NOTHING, SERVED_AS)

suite('access to the metrics', { skip: await skipWithoutKube() }, () => {
  const folder = temporaryFolder()
  let server: ApiServer
  let gate: Gate
  let controller: ChildProcess
  let log = ''
  const ports = { https: 0, plain: 0, health: 0 }

  before(async () => {
    server = await startApiServer({ dir: folder.path('server'), users: [CONTROLLER] })
    await server.apply(await server.kubectl('kustomize', join(ROOT, 'manifests')))
    await server.apply(ACCOUNTS)
    const reader = join(ROOT, 'manifests/monitoring/metrics-reader.yaml')
    await server.kubectl('apply', '--server-side', '-f', reader)
    gate = await new Gate(Number(new URL(server.url).port)).open()
    await start()
  })
  after(async () => {
    controller?.kill('SIGTERM')
    if (controller?.exitCode === null) await once(controller, 'exit')
    await gate?.[Symbol.asyncDispose]()
    await server?.[Symbol.asyncDispose]()
    folder[Symbol.dispose]()
    assert.doesNotMatch(log, /ey[\w-]+\.ey|made-up/, 'the log contains no token of any test')
  })

  async function start(): Promise<void> {
    const kubeconfig = folder.path('controller.kubeconfig')
    const access = await server.access(CONTROLLER)
    await writeKubeconfig(kubeconfig, { ...access, url: `https://127.0.0.1:${gate.port}` })
    for (const name of ['https', 'plain', 'health'] as const) ports[name] = await freePort()
    writeCertificate(makeCertificate())
    const flags = {
      kubeconfig,
      'pod-name': 'one',
      'webhook-mode': 'disabled',
      host: '127.0.0.1',
      ...{
        port: ports.https,
        'metrics-plain-port': ports.plain,
        'health-probe-port': ports.health,
      },
      'metrics-cert-dir': folder.path('certificate'),
    }
    const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`)
    controller = spawn(process.execPath, [MAIN, 'controller', ...args], { cwd: ROOT })
    const keep = (chunk: Buffer) => {
      log += chunk
    }
    controller.stdout!.on('data', keep)
    controller.stderr!.on('data', keep)
    await eventually(async () => assert.equal((await ask('/readyz')).status, 200))
  }

  function writeCertificate(data: ReturnType<typeof makeCertificate>): void {
    folder.write('certificate/tls.crt', data['tls.crt'])
    folder.write('certificate/tls.key', data['tls.key'])
  }

  async function ask(path: string, token?: string) {
    const headers = token === undefined ? {} : { authorization: `Bearer ${token}` }
    const at = { host: '127.0.0.1', port: ports.https, path, headers, agent: false }
    const sent = request({ ...at, rejectUnauthorized: false }).end()
    const [response] = await once(sent, 'response')
    const certificate = (response.socket as TLSSocket).getPeerX509Certificate()!.toString()
    return { status: response.statusCode as number, text: await text(response), certificate }
  }

  const tokenOf = async (account: string, ...args: string[]) =>
    (await server.kubectl('create', 'token', account, '-n', 'monitoring', ...args)).trim()
  const uidOf = (account: string) =>
    server.kubectl('get', 'sa', account, '-n', 'monitoring', '-o', 'jsonpath={.metadata.uid}')
  const expiring = async (seconds: number) =>
    signToken(folder.path('server'), {
      namespace: 'monitoring',
      name: 'prometheus-k8s',
      uid: await uidOf('prometheus-k8s'),
      expires: Math.floor(Date.now() / 1000) + seconds,
    })

  test('Prometheus can read the metrics with the ClusterRole from the manifests', async () => {
    const answer = await ask('/metrics', await tokenOf('prometheus-k8s'))
    assert.equal(answer.status, 200)
    assert.match(answer.text, /^metallb_k8s_client_config_loaded_bool /m)
  })

  test('the ClusterRole of Prometheus does not allow reading the plan', async () => {
    const token = await tokenOf('prometheus-k8s')
    assert.equal((await ask('/plan.json', token)).status, 403)
  })

  for (const [caller, token, status, message] of [
    ['a caller without a token', async () => undefined, 401, /needs a token of the cluster/],
    ['a caller with an invented token', async () => 'made-up', 401, /a token of the cluster/],
    [
      'an account without the permission',
      () => tokenOf('somebody'),
      403,
      /a ClusterRole must grant it/,
    ],
    [
      'a token for another audience than the API server',
      () => tokenOf('prometheus-k8s', '--audience=vault'),
      401,
      /a token of the cluster/,
    ],
    ['a valid token that the test has signed', () => expiring(3600), 200, /metallb_/],
    [
      'an expired token that the test has signed',
      () => expiring(-60),
      401,
      /a token of the cluster/,
    ],
  ] as const) {
    test(`${caller} gets ${status}`, async () => {
      const answer = await ask('/metrics', await token())
      assert.equal(answer.status, status)
      assert.match(answer.text, message)
    })
  }

  test('the token of a deleted account becomes invalid', async () => {
    const token = await tokenOf('leaving')
    assert.equal((await ask('/metrics', token)).status, 403)
    await server.kubectl('delete', 'sa', 'leaving', '-n', 'monitoring')
    await until(
      'the token is invalid',
      async () => (await ask('/metrics', token)).status === 401,
      RARELY,
    )
  })

  test('the plain port serves metrics without a token, and nothing else', async () => {
    const at = `http://127.0.0.1:${ports.plain}`
    assert.equal((await fetch(`${at}/metrics`)).status, 200)
    assert.equal((await fetch(`${at}/plan.json`)).status, 404)
  })

  test('a new installation shows names only with a token, until its Secret is deleted', async () => {
    await server.apply(POOL)
    const plain = async () => await (await fetch(`http://127.0.0.1:${ports.plain}/metrics`)).text()
    const named = 'metallb_allocator_addresses_total{pool="payroll"} 256'
    const aliased = /^metallb_allocator_addresses_total\{pool="hidden-\w+"\} 256$/m
    await eventually(async () => assert.match(await plain(), aliased))
    assert.doesNotMatch(await plain(), /payroll/)
    assert.ok((await ask('/metrics', await tokenOf('prometheus-k8s'))).text.includes(named))
    await server.kubectl('delete', 'secret', 'ferrule-hide-names', '-n', 'metallb-system')
    await eventually(async () => assert.ok((await plain()).includes(named)))
    // An upgrade looks the same to a controller: a Lease, and no Secret.
    controller.kill('SIGTERM')
    await once(controller, 'exit')
    await start()
    await eventually(async () => assert.ok((await plain()).includes(named)))
  })

  test('the controller serves a new certificate without a restart', async () => {
    const { certificate } = await ask('/healthz')
    const next = makeCertificate()
    writeCertificate(next)
    await eventually(async () => {
      assert.equal((await ask('/healthz')).certificate, next['tls.crt'])
    })
    assert.notEqual(next['tls.crt'], certificate)
    assert.equal(controller.exitCode, null)
  })

  test('while the API server is unreachable, only tokens with a recent answer work, for a short time', async () => {
    const known = await tokenOf('prometheus-k8s')
    const other = await tokenOf('prometheus-k8s')
    assert.equal((await ask('/metrics', known)).status, 200)
    await gate.shut()
    const answers = await Promise.all([ask('/metrics', known), ask('/metrics', other)])
    assert.deepEqual(
      answers.map(({ status }) => status),
      [200, 500],
    )
    assert.match(answers[1]!.text, /the API server could not be asked/)
    await until(
      'the cached answer expires',
      async () => (await ask('/metrics', known)).status === 500,
      RARELY,
    )
    assert.equal((await ask('/healthz')).status, 200)
    await gate.open()
    await until(
      'the API server answers again',
      async () => (await ask('/metrics', known)).status === 200,
      RARELY,
    )
    assert.equal((await ask('/metrics', other)).status, 200)
    await eventually(() => assert.match(log, /cannot ask who may see the metrics/))
  })
})

/** The server's `--service-account-issuer`, and the audience of its own tokens. */
const ISSUER = 'https://kubernetes.default.svc.cluster.local'

interface Claims {
  readonly namespace: string
  readonly name: string
  readonly uid: string
  /** Seconds since 1970. */
  readonly expires: number
}

/**
 * Makes a token of a service account (a JWT, RFC 7519, signed with ES256). The API server would no longer issue some of
 * these, for example an expired one, so the test signs them with the server's own key.
 */
function signToken(serverDir: string, { namespace, name, uid, expires }: Claims): string {
  const claims = {
    iss: ISSUER,
    aud: [ISSUER],
    sub: `system:serviceaccount:${namespace}:${name}`,
    iat: expires - 3600,
    nbf: expires - 3600,
    exp: expires,
    'kubernetes.io': { namespace, serviceaccount: { name, uid } },
  }
  const body = [{ alg: 'ES256', typ: 'JWT' }, claims].map(encoded).join('.')
  const key = createPrivateKey(readFileSync(join(serverDir, 'accounts.key')))
  const signature = sign('sha256', Buffer.from(body), { key, dsaEncoding: 'ieee-p1363' })
  return `${body}.${signature.toString('base64url')}`
}

const encoded = (value: object) => Buffer.from(JSON.stringify(value)).toString('base64url')
