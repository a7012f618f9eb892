// Controllers as processes at an API server of the tests. One leads, and all serve the webhook.
import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { eventually } from '../../support/harness/eventually.ts'
import { freePort } from '../../support/harness/free-port.ts'
import { MAIN } from '../../support/repository/program.ts'
import { ROOT } from '../../support/repository/source.ts'
import type { ApiServer } from './api-server.ts'

/** Without this flag the API server does not follow an ExternalName to a webhook. */
export const CALLS_LOCALHOST = ['--enable-aggregator-routing=false']

const BACKWARDS = `{apiVersion: metallb.io/v1beta1, kind: IPAddressPool, metadata: {name: wrong}, spec: {addresses: [10.0.0.9-10.0.0.1]}}`

export class Controllers implements AsyncDisposable {
  readonly #server: ApiServer
  readonly #running = new Map<string, ChildProcess>()

  constructor(server: ApiServer) {
    this.#server = server
  }

  /** Resolves when the controller has read the cluster and serves the webhook, even if it does not lead. Returns its port for that. */
  async start(name: string, ...flags: string[]): Promise<number> {
    const [port, webhook] = [await freePort(), await freePort()]
    const health = ['--host', '127.0.0.1', '--port', '0', '--health-probe-port', `${port}`]
    const ports = [...health, '--metrics-plain-port', '0', '--webhook-port', `${webhook}`]
    const args = ['--kubeconfig', this.#server.kubeconfig, '--pod-name', name]
    const argv = [MAIN, 'controller', ...args, ...ports, ...flags]
    this.#running.set(name, spawn(process.execPath, argv, { cwd: ROOT, stdio: 'ignore' }))
    await eventually(async () => {
      const { status } = await fetch(`http://127.0.0.1:${port}/readyz`)
      if (status !== 200) throw new Error(`${name} is not ready: ${status}`)
    })
    return webhook
  }

  /** Resolves when the API server asks the webhook at this port. It still expects the Service's name in the certificate. */
  async callAt(port: number): Promise<void> {
    const kubectl = (...args: string[]) => this.#server.kubectl('-n', 'metallb-system', ...args)
    const spec = { type: 'ExternalName', externalName: 'localhost', ipFamilyPolicy: null }
    await kubectl('patch', 'service/metallb-webhook-service', '-p', JSON.stringify({ spec }))
    const configuration = 'validatingwebhookconfiguration/metallb-webhook-configuration'
    const names = await kubectl('get', configuration, '-o', 'jsonpath={.webhooks[*].name}')
    const webhooks = names
      .split(' ')
      .map((name) => ({ name, failurePolicy: 'Fail', clientConfig: { service: { port } } }))
    await kubectl('patch', configuration, '-p', JSON.stringify({ webhooks }))
    const tryWrong = () => this.#server.apply(BACKWARDS, '-n', 'metallb-system', '--dry-run=server')
    await eventually(() => assert.rejects(tryWrong(), /denied/))
  }

  /** The name of the controller that holds the Lease. */
  async leader(): Promise<string> {
    const what = ['lease', 'controller', '-n', 'metallb-system']
    const name = await this.#server.kubectl('get', ...what, '-o', 'jsonpath={.spec.holderIdentity}')
    if (!this.#running.has(name.trim())) throw new Error('none of the controllers leads')
    return name.trim()
  }

  signal(name: string, signal: NodeJS.Signals): void {
    this.#running.get(name)!.kill(signal)
  }

  /** Resolves when the process has ended. */
  async end(name: string, signal: NodeJS.Signals): Promise<void> {
    const child = this.#running.get(name)!
    this.#running.delete(name)
    if (child.exitCode !== null || child.signalCode !== null) return
    const ended = once(child, 'exit')
    child.kill(signal)
    await ended
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#running.keys()].map((name) => this.end(name, 'SIGKILL')))
  }
}
