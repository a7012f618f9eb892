// Pure. The text of a long list whose items are printed one by one. The next version of the list usually has one item more or
// less, so whole chunks of the last text are used again: to join the texts of 10,000 routes takes 4 ms.

interface Chunk<T> {
  readonly items: readonly T[]
  readonly text: string
}

const CHUNK_MAX = 128
/** Fewer items join the next chunk. */
const CHUNK_MIN = 32

export class ListText<T> {
  /** By their first item. */
  #chunks = new Map<T, Chunk<T>>()

  /** Returns the text in parts. `print` must always return the same text for the same item. */
  of(items: readonly T[], print: (item: T) => string): string[] {
    const chunks: Chunk<T>[] = []
    let start = 0
    for (let at = 0; at < items.length;) {
      const known = at === start || at - start >= CHUNK_MIN ? this.#chunkAt(items, at) : undefined
      if (known && at > start) chunks.push(...chunksOf(items.slice(start, at), print))
      if (known) chunks.push(known)
      at += known?.items.length ?? 1
      if (known) start = at
    }
    chunks.push(...chunksOf(items.slice(start), print))
    this.#chunks = new Map()
    for (const chunk of chunks)
      if (chunk.items.length >= CHUNK_MIN) this.#chunks.set(chunk.items[0]!, chunk)
    return chunks.map(({ text }) => text)
  }

  /** The chunk of the last text that has the items from this place on. */
  #chunkAt(items: readonly T[], start: number): Chunk<T> | undefined {
    const chunk = this.#chunks.get(items[start]!)
    return chunk?.items.every((item, at) => Object.is(item, items[start + at])) ? chunk : undefined
  }
}

/** Chunks of equal size, so that a full one does not leave single items behind. */
function chunksOf<T>(all: readonly T[], print: (item: T) => string): Chunk<T>[] {
  const parts = Math.ceil(all.length / CHUNK_MAX)
  const size = Math.ceil(all.length / parts)
  return Array.from({ length: parts }, (_, at) => {
    const items = all.slice(at * size, (at + 1) * size)
    return { items, text: items.map(print).join('') }
  })
}
