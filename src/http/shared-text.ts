// Makes a long text once for all who ask for it within a moment. Any client may ask for metrics and plans in a loop, and
// the thread that makes them also announces routes.

/** The text is kept for this multiple of the time that it took, so making it takes a tenth of a thread at most. */
const KEPT_FACTOR = 9
const KEPT_MS_MAX = 1_000

export function sharedText<Text>(make: () => Text | Promise<Text>): () => Promise<Text> {
  let kept: Promise<Text> | undefined
  const forget = () => {
    kept = undefined
  }
  const makeAndKeep = async (): Promise<Text> => {
    const started = performance.now()
    try {
      return await make()
    } finally {
      const tookMs = performance.now() - started
      setTimeout(forget, Math.min(KEPT_MS_MAX, KEPT_FACTOR * tookMs)).unref()
    }
  }
  return () => {
    kept ??= makeAndKeep()
    return kept
  }
}
