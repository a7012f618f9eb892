// Whether new connections still arrive at an avoided node. It watches for as long as the node is avoided, because a quiet
// Service shows a router's choice only with its next client.
import { sameValue } from '../../config/incremental/same.ts'
import { describe } from '../../net/describe.ts'
import type { ArrivalTap, TapQuestion } from './arrival-tap.ts'

export type OpenTap = (question: TapQuestion) => Pick<ArrivalTap, 'take'> & Disposable

export type Arrivals =
  | { readonly state: 'settling' | 'quiet' }
  | { readonly state: 'arriving'; readonly address: string }
  | { readonly state: 'unseen'; readonly why: string }

/** Routers and clients need some seconds. */
export const NETWORK_SETTLES_MS = 5_000
/** After a connection that came later than that, a short pause proves little. */
const DISTRUST_MS = 15_000

export class ArrivalWatch implements Disposable {
  /** A text says why there is none. */
  #open: OpenTap | string | undefined
  #questions: readonly TapQuestion[] | undefined
  #taps: ReturnType<OpenTap>[] = []
  #failure: string | undefined
  #since: number | undefined
  #quietAt = 0
  /** The first address of a row of late connections. Naming each would rewrite the status all the time. */
  #late: string | undefined

  constructor(load: () => Promise<OpenTap>) {
    void load()
      .catch(describe)
      .then((open) => {
        this.#open = open
      })
  }

  look(questions: readonly TapQuestion[], now: number): Arrivals {
    if (this.#open === undefined) return { state: 'settling' }
    if (typeof this.#open === 'string') return { state: 'unseen', why: this.#open }
    this.#since ??= now
    try {
      const [address] = this.#taps.flatMap((tap) => tap.take() ?? [])
      if (address) this.#note(address, now)
      if (!sameValue(questions, this.#questions)) this.#reopen(this.#open, questions)
    } catch (error) {
      this[Symbol.dispose]()
      this.#failure = describe(error)
    }
    if (this.#failure) return { state: 'unseen', why: this.#failure }
    if (now >= Math.max(this.#quietAt, this.#since + NETWORK_SETTLES_MS)) {
      this.#late = undefined
      return { state: 'quiet' }
    }
    return this.#late ? { state: 'arriving', address: this.#late } : { state: 'settling' }
  }

  [Symbol.dispose](): void {
    for (const tap of this.#taps.splice(0)) tap[Symbol.dispose]()
  }

  #note(address: string, now: number): void {
    if (now >= this.#since! + NETWORK_SETTLES_MS) this.#late ??= address
    this.#quietAt = now + (this.#late ? DISTRUST_MS : NETWORK_SETTLES_MS)
  }

  #reopen(open: OpenTap, questions: readonly TapQuestion[]): void {
    this[Symbol.dispose]()
    this.#questions = questions
    this.#failure = undefined
    for (const question of questions) {
      if (question.addresses.length > 0) this.#taps.push(open(question))
    }
  }
}
