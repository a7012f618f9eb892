// The leading controller applies the objects of the chart's values, which the chart stores in a Secret. So they arrive under
// every tool, also while that tool waits for an address or a speaker. See docs/design.md#pools-in-the-values.
import { hash } from 'node:crypto'
import type { Labels } from '../api/fields/selector.ts'
import { VALUES_NOT_APPLIED } from '../config/concerned.ts'
import { type Problem, printProblem, problemAt } from '../config/problem.ts'
import { readTexts } from '../folder/named-files.ts'
import { isStatus } from '../kube/client/api-error.ts'
import { pathOf, RESOURCES, type VersionedObject } from '../kube/client/resources.ts'
import { watchOne } from '../kube/watch/collection.ts'
import { sendWrite } from '../kube/write/write.ts'
import { describe } from '../net/describe.ts'
import type { Leadership } from '../process/leadership.ts'
import { version } from '../program/installed-file.ts'
import type { Log } from '../program/log.ts'
import { Loop } from '../tasks/loop.ts'
import { type ApplyOptions, applyObjects, listStored, printRejection } from './apply.ts'
import { type AppliedObject, planSteps, problemsOfGiven } from './steps.ts'

export interface ValuesLoopOptions
  extends Pick<ApplyOptions, 'client' | 'namespace' | 'frrk8sNamespace' | 'lbClass'> {
  /** `--objects-secret` */
  readonly name: string
  readonly fence: Leadership
  readonly log: Log
}

/**
 * The digest of the content that was applied or rejected last. Each content counts once, so no restart reverts a repair by
 * kubectl, and a rejected edit does not arrive days later.
 */
const JUDGED = 'ferrule.dev/judged'
const REJECTED = 'ferrule.dev/rejected'
const OBJECTS_KEY = 'objects.json'

/** The chart's Job or a user may apply the rejected objects after all. */
const COMPARE_EVERY_MS = 10_000
/** Right after an installation, CRDs, permissions and the webhook need some seconds. */
const QUIET_FAILURES = 8
const REASONS_MAX = 3

interface ValuesSecret extends VersionedObject {
  readonly metadata: VersionedObject['metadata'] & { readonly annotations?: Labels }
  readonly data?: Readonly<Record<string, string>>
}

export class ValuesLoop implements AsyncDisposable {
  readonly #options: ValuesLoopOptions
  readonly #stop = new AbortController()
  readonly #loop: Loop
  readonly #running: Promise<unknown>
  #secret: ValuesSecret | undefined
  #trouble: string | undefined
  #timer: NodeJS.Timeout | undefined
  #onChange: () => void = () => {}

  constructor(options: ValuesLoopOptions) {
    const { client, namespace, name, fence } = options
    const { signal } = this.#stop
    this.#options = options
    this.#loop = new Loop({
      signal,
      pass: async () => this.#report(await this.#pass()),
      onFailure: ({ error, attempt }) => {
        if (attempt > QUIET_FAILURES) this.#report(describe(error))
      },
    })
    const watching = watchOne({
      client,
      signal,
      one: { resource: RESOURCES.Secret, namespace, name },
      onChange: (secret) => {
        this.#secret = secret
        this.#loop.markDirty()
      },
      onRejected: (error) => this.#report(describe(error)),
    })
    fence.onChange(this.#loop.markDirty)
    this.#running = Promise.all([watching, this.#loop.run()])
  }

  problems(): Problem[] {
    if (this.#trouble === undefined) return []
    const { namespace, name } = this.#options
    const message = `the objects in the chart's values are not applied: ${this.#trouble}`
    return [problemAt({ kind: 'Secret', namespace, name }, '', VALUES_NOT_APPLIED, message)]
  }

  /** Calls back when `problems` has changed. */
  onChange(listener: () => void): void {
    this.#onChange = listener
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort()
    await this.#running
    clearTimeout(this.#timer)
  }

  #report(trouble: string | undefined): void {
    if (trouble === this.#trouble) return
    this.#trouble = trouble
    this.#onChange()
  }

  /** Resolves with the reasons against the present content. */
  async #pass(): Promise<string | undefined> {
    const { namespace, name, lbClass, fence } = this.#options
    clearTimeout(this.#timer)
    if (!this.#secret || !fence.isLeading) return undefined
    const { metadata, data = {} } = this.#secret
    const { [JUDGED]: judged, [REJECTED]: before } = metadata.annotations ?? {}
    // During an upgrade the former version may see the new content first, and reject a field that it does not know.
    const digest = hash('sha256', JSON.stringify([version(), lbClass, data]))
    if (judged === digest && before === undefined) return undefined
    const values = parseValues(data, namespace)
    if (judged === digest && (await this.#differs(values))) {
      this.#timer = setTimeout(this.#loop.markDirty, COMPARE_EVERY_MS).unref()
      return before
    }
    const reasons = await this.#apply(values)
    const body = { metadata: { annotations: { [JUDGED]: digest, [REJECTED]: reasons ?? null } } }
    const path = pathOf(RESOURCES.Secret, { namespace, name })
    await sendWrite(this.#options, { method: 'PATCH', path, patch: 'merge', body })
    return reasons
  }

  async #differs({ given, problems }: ChartValues): Promise<boolean> {
    if (problems.length > 0) return true
    const stored = await listStored({ ...this.#options, signal: this.#stop.signal })
    return planSteps({ ...this.#options, given, stored, prunes: true, now: Date.now() }).length > 0
  }

  async #apply(values: ChartValues): Promise<string | undefined> {
    const { problems, confirmation } = values
    if (problems.length > 0) return problems.slice(0, REASONS_MAX).map(printProblem).join('. ')
    const say = (line: string) => this.#options.log.info({ op: 'values' }, line)
    const { signal } = this.#stop
    try {
      // The loop tries again, with the newest content.
      const options = { ...this.#options, ...values, prunes: true, patienceMs: 0, say, signal }
      const rejection = await applyObjects(options)
      const wording = { shownMax: REASONS_MAX, confirmation }
      return rejection && printRejection(rejection, wording).join('. ')
    } catch (error) {
      if (!isStatus(error, 400, 422)) throw error
      return describe(error)
    }
  }
}

interface ChartValues extends Pick<ApplyOptions, 'given' | 'allowsLosses'> {
  readonly problems: readonly Problem[]
  readonly confirmation: string
}

function parseValues(data: Readonly<Record<string, string>>, namespace: string): ChartValues {
  const textOf = (key: string) => Buffer.from(data[key] ?? '', 'base64').toString()
  const read = readTexts([[OBJECTS_KEY, textOf(OBJECTS_KEY)]], namespace)
  const given = read.written as AppliedObject[]
  const problems = [
    ...read.problems.filter(({ severity }) => !severity),
    ...given.flatMap((object) => problemsOfGiven(object, namespace)),
  ]
  const allowsLosses = textOf('allowServiceLoss') === 'true'
  return { given, problems, allowsLosses, confirmation: textOf('confirmation') || 'true' }
}
