// Pure. Cuts the text of a list into its items while it arrives. A list of all Nodes may have 100 MB; as one text
// with all its objects it would need several times as much memory at once.

/** Some items of a list. */
export interface ListPart<T> {
  readonly items: readonly T[]
  /** The version of the whole list. Present in the last part only. */
  readonly resourceVersion?: string
}

const [QUOTE, BACKSLASH] = [0x22, 0x5c]
const [OPEN_OBJECT, CLOSE_OBJECT, OPEN_ARRAY, CLOSE_ARRAY] = [0x7b, 0x7d, 0x5b, 0x5d]

/** Each part has the items that one piece of the text completes. */
export async function* splitList<T>(
  text: AsyncIterable<Buffer>,
  parse: (text: string) => unknown,
): AsyncGenerator<ListPart<T>, void> {
  const splitter = new ListSplitter()
  for await (const piece of text) {
    const items = splitter.take(piece).map((item) => parse(item) as T)
    if (items.length > 0) yield { items }
  }
  yield { items: [], resourceVersion: splitter.version() }
}

/** In `{"metadata":{…},"items":[{…},{…}]}`, an item is an object in the only array of the second level. */
class ListSplitter {
  #depth = 0
  #isInItems = false
  #isInString = false
  #isEscaped = false
  /** The beginning of the item that is not complete yet. */
  #begun: Buffer[] = []
  /** The text around the items. */
  readonly #around: Buffer[] = []

  /** Returns the items that this piece completes. */
  take(piece: Buffer): string[] {
    const items: string[] = []
    let from = 0
    for (let at = this.#endOfString(piece, 0); at < piece.length; at++) {
      const byte = piece[at]!
      if (byte === QUOTE) {
        this.#isInString = true
        at = this.#endOfString(piece, at + 1) - 1
      } else if (byte === OPEN_OBJECT) {
        // This leaves out the comma between two items.
        if (this.#isInItems && this.#depth === 2) from = at
        this.#depth++
      } else if (byte === CLOSE_OBJECT) {
        this.#depth--
        if (!this.#isInItems || this.#depth !== 2) continue
        items.push(Buffer.concat([...this.#begun, piece.subarray(from, at + 1)]).toString())
        this.#begun = []
      } else if (byte === OPEN_ARRAY) {
        this.#depth++
        if (this.#depth !== 2) continue
        this.#isInItems = true
        this.#around.push(piece.subarray(from, at + 1))
      } else if (byte === CLOSE_ARRAY) {
        if (this.#depth === 2) {
          this.#isInItems = false
          from = at
        }
        this.#depth--
      }
    }
    if (!this.#isInItems) this.#around.push(piece.subarray(from))
    else if (this.#depth > 2) this.#begun.push(piece.subarray(from))
    return items
  }

  /** The place after the running string, or after the piece. Local variables make this loop fast. */
  #endOfString(piece: Buffer, from: number): number {
    if (!this.#isInString) return from
    let isEscaped = this.#isEscaped
    for (let at = from; at < piece.length; at++) {
      const byte = piece[at]
      if (isEscaped) isEscaped = false
      else if (byte === BACKSLASH) isEscaped = true
      else if (byte === QUOTE) {
        this.#isInString = false
        this.#isEscaped = false
        return at + 1
      }
    }
    this.#isEscaped = isEscaped
    return piece.length
  }

  /** Call this at the end of the text. */
  version(): string {
    const list = JSON.parse(Buffer.concat(this.#around).toString()) as {
      readonly metadata?: { readonly resourceVersion?: string }
      readonly items?: unknown
    }
    const { resourceVersion } = list.metadata ?? {}
    if (resourceVersion === undefined || !('items' in list))
      throw new Error('the answer is no list')
    return resourceVersion
  }
}
