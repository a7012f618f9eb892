// Pure. A long computation as a generator that yields after each short step. So a running process can give its timers and
// sockets a turn between the steps, while a command runs all of them at once.

export type Steps<Result = void> = Generator<void, Result>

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
