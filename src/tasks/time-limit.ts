// A signal that aborts after some time, or with another one. `AbortSignal.timeout` and `AbortSignal.any` do the same, but their
// timers and weak references outlive the work: after thousands of requests they hold megabytes.

export class TimeLimit implements Disposable {
  readonly #stop = new AbortController()
  readonly #following: Disposable
  readonly #timer: NodeJS.Timeout
  #isOver = false

  constructor(ms: number, outer?: AbortSignal) {
    this.#following = abortWith(this.#stop, outer)
    this.#timer = setTimeout(() => {
      this.#isOver = true
      this.#stop.abort(new DOMException(`not finished within ${ms} ms`, 'TimeoutError'))
    }, ms).unref()
  }

  get signal(): AbortSignal {
    return this.#stop.signal
  }

  /** True when the time has run out. */
  get isOver(): boolean {
    return this.#isOver
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer)
    this.#following[Symbol.dispose]()
  }
}

/** Aborts the controller when the signal aborts, until the result is disposed. */
export function abortWith(controller: AbortController, signal?: AbortSignal): Disposable {
  const follow = (): void => controller.abort(signal?.reason)
  if (signal?.aborted) follow()
  signal?.addEventListener('abort', follow)
  return { [Symbol.dispose]: () => signal?.removeEventListener('abort', follow) }
}
