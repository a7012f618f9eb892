// Runs the controller's webhook: keeps its certificate valid, and serves admission and conversion. Every replica serves,
// without a Lease. While no webhook serves, controller and speakers still check every object themselves.

import type { Client } from '../kube/client/client.ts'
import { describe } from '../net/describe.ts'
import type { Log } from '../program/log.ts'
import { Loop } from '../tasks/loop.ts'
import type { ServingCertificate } from '../webhook/certs.ts'
import { convert } from '../webhook/convert.ts'
import { GrammarReview } from '../webhook/grammar-review.ts'
import { type AdmissionContext, uidOfObjectIn } from '../webhook/review.ts'
import { openWebhook, type Webhook } from '../webhook/server.ts'
import { KnownSenders, withoutStoredNames } from '../webhook/strangers.ts'
import type { TlsSettings } from '../webhook/tls-settings.ts'
import { LossReview } from './loss-review.ts'
import {
  type CertificateKeeper,
  fileKeeper,
  type KeptCertificate,
  secretKeeper,
} from './webhook-certificate.ts'
import { WebhookTrust } from './webhook-trust.ts'

export interface WebhookSettings {
  readonly namespace: string
  /** The flag `--webhook-secret`. */
  readonly secret: string
  /** The flag `--cert-dir`; undefined without `--disable-cert-rotation`. With it the Secret is not read. */
  readonly certDir?: string | undefined
  /** The DNS name of the webhook's Service, which the API server uses. */
  readonly dnsName: string
  readonly host: string
  readonly port: number
  readonly tls: TlsSettings
  /** The flag `--frr-image`. */
  readonly frrImage?: string
  /** The time until every API server knows a new authority. */
  readonly heardMs?: number
}

export interface WebhookRunnerOptions {
  readonly client: Client
  readonly settings: WebhookSettings
  /** The present configuration, which a new object has to fit. */
  readonly admissionContext: () => AdmissionContext
  readonly log: Log
}

const HEARD_MS = 5_000

/** A new certificate. It waits until the API servers know its authority. */
interface Coming {
  readonly certificate: ServingCertificate
  readonly at: number
}

export class WebhookRunner implements AsyncDisposable {
  readonly #options: WebhookRunnerOptions
  readonly #stop = new AbortController()
  readonly #loop: Loop
  readonly #trust: WebhookTrust
  readonly #keeper: CertificateKeeper
  readonly #running: Promise<unknown>
  #webhook: Webhook | undefined
  #coming: Coming | undefined
  #timer: NodeJS.Timeout | undefined
  #lastFailure = ''

  constructor(options: WebhookRunnerOptions) {
    const { client, settings, log } = options
    const { heardMs = HEARD_MS } = settings
    const { signal } = this.#stop
    this.#options = options
    const onRejected = (error: Error) =>
      log.error({ op: 'webhook', error }, 'cannot watch the webhook objects; corrections come late')
    this.#loop = new Loop({
      signal,
      pass: () => this.#pass(),
      onFailure: ({ error }) => this.#logFailure(error),
    })
    this.#trust = new WebhookTrust({
      client,
      onChange: this.#loop.markDirty,
      onRejected,
      onContention: (sentence) => log.warn({ op: 'webhook' }, sentence),
    })
    this.#keeper =
      settings.certDir === undefined
        ? secretKeeper({
            client,
            dnsName: settings.dnsName,
            trust: this.#trust,
            heardMs,
            onRejected,
            place: { namespace: settings.namespace, name: settings.secret },
          })
        : fileKeeper(settings.certDir)
    const watching = this.#keeper.watch(this.#loop.markDirty, signal)
    this.#running = Promise.all([this.#loop.run(), watching])
  }

  /** The reason why the API server cannot use the webhook. Undefined when it can. */
  unready(): string | undefined {
    const webhook = this.#webhook
    if (!webhook) return 'the webhook has no certificate yet'
    const { certificate } = webhook.served
    return (
      webhook.unready(Date.now(), this.#options.settings.dnsName) ??
      this.#trust.whyNotTrusted(certificate, this.#keeper.isOurs)
    )
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort()
    await this.#running
    clearTimeout(this.#timer)
    await this.#trust[Symbol.asyncDispose]()
    await this.#webhook?.[Symbol.asyncDispose]()
  }

  async #pass(): Promise<void> {
    const kept = await this.#keeper.keep(this.#webhook?.served)
    await this.#serve(kept)
    this.#lookAgain(kept.againMs)
    if (this.#lastFailure !== '')
      this.#options.log.info({ op: 'webhook' }, 'the webhook works again')
    this.#lastFailure = ''
  }

  async #serve({ certificate, takeAfterMs }: KeptCertificate): Promise<void> {
    if (!this.#webhook) {
      this.#webhook = await this.#open(certificate)
      return
    }
    const { served } = this.#webhook
    const isNew = served.certificate !== certificate.certificate
    if (isNew && this.#webhook.unready(Date.now(), this.#options.settings.dnsName) === undefined) {
      const isComing = this.#coming?.certificate.certificate === certificate.certificate
      if (!isComing) this.#coming = { certificate, at: performance.now() + takeAfterMs }
      if (performance.now() < this.#coming!.at) return
    }
    this.#coming = undefined
    this.#webhook.use(certificate)
    if (isNew) this.#options.log.info({ op: 'webhook' }, 'serving with a new certificate')
  }

  async #open(certificate: ServingCertificate): Promise<Webhook> {
    const { settings, admissionContext, log } = this.#options
    const { host, port, tls, frrImage = '' } = settings
    const grammar = new GrammarReview(frrImage)
    const losses = new LossReview(this.#options)
    const senders = new KnownSenders()
    const webhook = await openWebhook(
      { host, port, tls, certificate },
      {
        async review(request) {
          const { body, sender } = request
          const context = admissionContext()
          const { objects, hidesNames } = context
          const ofRules = await grammar.review(body, context)
          if ('rejected' in ofRules) return ofRules
          const review = ofRules.response.allowed
            ? await losses.review(ofRules, request, context)
            : ofRules
          senders.note(sender, uidOfObjectIn(body))
          if (!hidesNames || senders.has(sender, objects)) return review
          return withoutStoredNames(review, { request: JSON.stringify(body), objects })
        },
        convert,
        onError: (error) =>
          log.error({ op: 'webhook', error }, 'an admission or conversion request failed'),
      },
    )
    log.info({ op: 'webhook', port: webhook.port }, 'serving admission and conversion')
    return webhook
  }

  #lookAgain(againMs: number): void {
    const comingMs = this.#coming ? this.#coming.at - performance.now() : againMs
    clearTimeout(this.#timer)
    // A timer can fire a fraction of a millisecond early, so this adds one.
    const ms = Math.max(0, Math.ceil(Math.min(againMs, comingMs))) + 1
    this.#timer = setTimeout(this.#loop.markDirty, ms).unref()
  }

  /** Logs each reason once. The loop tries again until it succeeds. */
  #logFailure(error: unknown): void {
    const text = describe(error)
    if (text === this.#lastFailure) return
    this.#lastFailure = text
    const what = this.#webhook
      ? 'cannot check the certificate of the webhook'
      : 'the webhook cannot serve yet'
    this.#options.log.error({ op: 'webhook', error }, what)
  }
}
