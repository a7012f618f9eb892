// The certificate of the metrics port: the files in `--metrics-cert-dir`, read again when they change, or a self-signed
// certificate. Missing or wrong files do not stop the process, which uses the self-signed certificate until they are
// right.

import type { Certificate } from '../http/server.ts'
import { describe } from '../net/describe.ts'
import type { Log } from '../program/log.ts'
import { readCertificateFiles, watchCertificateFiles } from '../webhook/certificate-files.ts'
import { type CertificateData, renewCertificates } from '../webhook/certs.ts'

export interface MetricsCertificateOptions {
  /** `--metrics-cert-dir`; empty when the flag is not set. */
  readonly dir: string
  readonly dnsName: string
  readonly log: Log
  /** The time in milliseconds since 1970. */
  readonly now?: () => number
  /** How often to check whether the self-signed certificate expires. */
  readonly checkMs?: number
}

const NOTHING: CertificateData = { 'ca.crt': '', 'ca.key': '', 'tls.crt': '', 'tls.key': '' }
const CHECK_MS = 12 * 3_600_000

export async function openMetricsCertificate(
  options: MetricsCertificateOptions,
): Promise<MetricsCertificate> {
  const opened = new MetricsCertificate(options)
  await opened.look()
  return opened
}

export class MetricsCertificate implements AsyncDisposable {
  readonly #options: MetricsCertificateOptions
  readonly #stop = new AbortController()
  readonly #timer: NodeJS.Timeout
  readonly #watching: Promise<void>
  #ours = NOTHING
  #current: Certificate
  #onChange: (certificate: Certificate) => void = () => {}
  #said = ''

  constructor(options: MetricsCertificateOptions) {
    this.#options = options
    this.#current = this.#renew()
    const { dir, checkMs = CHECK_MS } = options
    const look = () => void this.look()
    this.#timer = setInterval(look, checkMs).unref()
    this.#watching =
      dir === '' ? Promise.resolve() : watchCertificateFiles(dir, look, this.#stop.signal)
  }

  get current(): Certificate {
    return this.#current
  }

  onChange(listener: (certificate: Certificate) => void): void {
    this.#onChange = listener
  }

  async look(): Promise<void> {
    const { dir } = this.#options
    const found = dir === '' ? this.#renew() : await this.#read(dir)
    if (!found || found.certificate === this.#current.certificate) return
    this.#current = found
    this.#onChange(found)
    this.#options.log.info({ op: 'http' }, 'serving metrics with a new certificate')
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#timer)
    this.#stop.abort()
    await this.#watching
  }

  #renew(): Certificate {
    const { now = Date.now, dnsName } = this.#options
    this.#ours = renewCertificates(now(), this.#ours, dnsName)
    return { certificate: this.#ours['tls.crt'], key: this.#ours['tls.key'] }
  }

  /** Undefined when the files cannot be used. The present certificate stays then. Logs each reason once. */
  async #read(dir: string): Promise<Certificate | undefined> {
    try {
      const files = await readCertificateFiles(dir)
      this.#said = ''
      return files
    } catch (error) {
      const text = describe(error)
      if (text !== this.#said) {
        this.#options.log.error({ op: 'http', error }, 'cannot read the certificate for metrics')
      }
      this.#said = text
      return undefined
    }
  }
}
