// Pure. A long computation as a generator that yields after each short step. So a running process can give its timers and
// sockets a turn between the steps, while a command runs all of them at once.

export type Steps<Result = void> = Generator<void, Result>

/** The work of one step, some 10 ms. The unit is the time of one SHA-256 digest. */
export const WORK_AT_ONCE = 16_000
/** The work for one Service, without its digests. */
const WORK_OF_ROW = 16

/** Tells a loop when to yield. `otherWork` counts what the loop causes elsewhere. */
export class StepMeter {
  readonly #otherWork: () => number
  #work = 0
  #stepEndsAt: number

  constructor(otherWork: () => number = () => 0) {
    this.#otherWork = otherWork
    this.#stepEndsAt = otherWork() + WORK_AT_ONCE
  }

  /** Call it before each row. */
  isStepOver(): boolean {
    this.#work += WORK_OF_ROW
    const done = this.#work + this.#otherWork()
    if (done <= this.#stepEndsAt) return false
    this.#stepEndsAt = done - WORK_OF_ROW + WORK_AT_ONCE
    return true
  }
}

export function runAtOnce<Result>(steps: Steps<Result>): Result {
  for (;;) {
    const step = steps.next()
    if (step.done) return step.value
  }
}

export async function runInTurns<Result>(
  steps: Steps<Result>,
  nextTurn: () => Promise<void>,
): Promise<Result> {
  for (;;) {
    const step = steps.next()
    if (step.done) return step.value
    await nextTurn()
  }
}
