// Pure. A value that must never appear in a log, a status or a report. A class of its own, so that every way of printing
// it is handled in one place.

/** Stands for a secret in every output. */
export const MASK = '***'

/** A password. Prints as `***`; `reveal` is for `frr.conf` and for checks of the text. */
export class Secret {
  readonly #text: string
  constructor(text: string) {
    this.#text = text
  }
  reveal(): string {
    return this.#text
  }
  toString(): string {
    return MASK
  }
  toJSON(): string {
    return MASK
  }
  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return MASK
  }
}
