// Adds the verdict of vtysh to the review of a FRRConfiguration with a new raw text. Separate from review.ts, because it starts
// programs: one at a time, and never for longer than the API server waits.
import type { Problem } from '../config/problem.ts'
import type { WrittenText } from '../config/raw-text/texts.ts'
import { problemsOfGrammar, unchecked } from '../frr/daemons/grammar-problems.ts'
import type { BadRequest } from './bad-request.ts'
import {
  type AdmissionContext,
  type AdmissionReview,
  newTextIn,
  reviewWrite,
  withProblems,
} from './review.ts'

/** The API server waits five seconds. A text takes about 0.2 s. */
const DEADLINE_MS = 3_000
const QUEUE_MAX = 16

export class GrammarReview {
  readonly #hasSameFrr: boolean
  #queue: Promise<unknown> = Promise.resolve()
  #queued = 0

  /** `frrImage` is that of the speakers. Another image than Ferrule's may know other lines than this vtysh, so it only warns then. */
  constructor(frrImage: string) {
    this.#hasSameFrr = /(?:^|\/)ferrule-frr(?:[:@][^/]*)?$/.test(frrImage)
  }

  async review(body: unknown, context: AdmissionContext): Promise<AdmissionReview | BadRequest> {
    const review = reviewWrite(body, context)
    if ('rejected' in review || !review.response.allowed) return review
    const text = newTextIn(body, context.objects)
    if (!text) return review
    const found = await this.#ask(text)
    const asWarning = (problem: Problem): Problem => ({ ...problem, severity: 'warning' })
    return withProblems(review, this.#hasSameFrr ? found : found.map(asWarning))
  }

  async #ask(text: WrittenText): Promise<Problem[]> {
    if (this.#queued >= QUEUE_MAX) return [unchecked(text.ref, 'the webhook is busy')]
    const signal = AbortSignal.timeout(DEADLINE_MS)
    this.#queued++
    const verdict = this.#queue.then(() => problemsOfGrammar(text, signal))
    this.#queue = verdict.finally(() => this.#queued--)
    return await verdict
  }
}
