// Pure. LZW as Go's compress/lzw writes it in LSB order with 8-bit literals: codes of 9 to 12 bits as in GIF,
// without TIFF's early change of width. Separate because it works on any bytes, not only on messages.
import { DecodeError } from './message.ts'

const CLEAR = 256
const END = 257
const CODES = 4096
const WIDTH_MAX = 12
const NONE = -1

/**
 * `high` counts the codes since the last clear and so numbers the table's entries; the decoder counts the
 * same way. Codes grow by a bit as soon as `high` no longer fits.
 */
export function deflateLzw(bytes: Uint8Array): Uint8Array {
  const out = new BitWriter()
  const table = new Map<number, number>()
  let width = 9
  let high = END
  const write = (code: number): void => {
    out.write(code, width)
    high++
    if (high === 1 << width) width++
    if (high !== CODES - 1) return
    // Go clears one code early: it never uses the last code.
    out.write(CLEAR, width)
    table.clear()
    width = 9
    high = END
  }
  out.write(CLEAR, width)
  let prefix = NONE
  for (const byte of bytes) {
    const known = prefix === NONE ? byte : table.get((prefix << 8) | byte)
    if (known !== undefined) {
      prefix = known
      continue
    }
    write(prefix)
    if (high > END) table.set((prefix << 8) | byte, high)
    prefix = byte
  }
  if (prefix !== NONE) write(prefix)
  out.write(END, width)
  return out.end()
}

class BitWriter {
  readonly #bytes: number[] = []
  #bits = 0
  #count = 0

  write(code: number, width: number): void {
    this.#bits |= code << this.#count
    this.#count += width
    for (; this.#count >= 8; this.#count -= 8) {
      this.#bytes.push(this.#bits & 0xff)
      this.#bits >>>= 8
    }
  }

  end(): Uint8Array {
    if (this.#count > 0) this.#bytes.push(this.#bits & 0xff)
    return Uint8Array.from(this.#bytes)
  }
}

/** Rejects more than `max` bytes: one code of 12 bits may stand for almost 4,000 bytes. */
export function inflateLzw(bytes: Uint8Array, max: number): Uint8Array {
  const out = new Output(max)
  const input = new BitReader(bytes)
  const words = new Words()
  for (;;) {
    const code = input.read(words.width)
    if (code === END) return out.end()
    if (code === CLEAR) words.clear()
    else out.write(words.next(code))
  }
}

class BitReader {
  readonly #bytes: Uint8Array
  #at = 0
  #bits = 0
  #count = 0

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes
  }

  read(width: number): number {
    for (; this.#count < width; this.#count += 8) {
      if (this.#at === this.#bytes.length) throw new DecodeError('truncated')
      this.#bits |= this.#bytes[this.#at++]! << this.#count
    }
    const code = this.#bits & ((1 << width) - 1)
    this.#bits >>>= width
    this.#count -= width
    return code
  }
}

/** The decoder's table. An entry is an earlier code and one more byte. */
class Words {
  readonly #prefix = new Uint16Array(CODES)
  readonly #suffix = new Uint8Array(CODES)
  /** Filled from its end. A word is never longer than the table. */
  readonly #word = new Uint8Array(CODES)
  #high = END
  #last = NONE
  width = 9

  clear(): void {
    this.#high = END
    this.#last = NONE
    this.width = 9
  }

  /** The bytes that `code` stands for. Every code but the first also defines an entry. */
  next(code: number): Uint8Array {
    if (code > this.#high) throw new DecodeError('malformed')
    // The code may be the entry that it defines itself: the last word and that word's first byte again.
    const isOwn = code === this.#high && this.#last !== NONE
    const word = this.#expand(isOwn ? this.#last : code, isOwn ? 1 : 0)
    if (isOwn) word[word.length - 1] = word[0]!
    if (this.#last !== NONE) {
      this.#prefix[this.#high] = this.#last
      this.#suffix[this.#high] = word[0]!
    }
    this.#last = code
    this.#high++
    if (this.#high === 1 << this.width) this.#grow()
    return word
  }

  #expand(code: number, spare: number): Uint8Array {
    let at = CODES - spare
    let rest = code
    for (; rest > END; rest = this.#prefix[rest]!) this.#word[--at] = this.#suffix[rest]!
    this.#word[--at] = rest
    return this.#word.subarray(at)
  }

  /** When all codes are in use and no clear comes, the table stays as it is. */
  #grow(): void {
    if (this.width < WIDTH_MAX) {
      this.width++
      return
    }
    this.#high--
    this.#last = NONE
  }
}

class Output {
  readonly #max: number
  #bytes = new Uint8Array(4096)
  #length = 0

  constructor(max: number) {
    this.#max = max
  }

  write(word: Uint8Array): void {
    const length = this.#length + word.length
    if (length > this.#max) throw new DecodeError('too-large')
    if (length > this.#bytes.length) {
      const larger = new Uint8Array(this.#bytes.length * 2)
      larger.set(this.#bytes)
      this.#bytes = larger
    }
    this.#bytes.set(word, this.#length)
    this.#length = length
  }

  end(): Uint8Array {
    return this.#bytes.subarray(0, this.#length)
  }
}
