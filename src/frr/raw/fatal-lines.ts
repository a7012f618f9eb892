// Remembers the lines of raw text after which a daemon of FRR ended or hung, so that it does not get them again: not after
// its own restart, and not after the speaker's. Ferrule's own lines are tested with each version of FRR, so they are never blamed.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Logger } from 'pino'
import * as z from 'zod'
import { placeWithoutSecrets } from '../../config/raw-text/masks.ts'
import { replaceFile } from '../../tasks/replace-file.ts'
import type { PlacedLine } from '../syntax/placed-lines.ts'
import type { RawLine } from './split.ts'

const Place = z.object({ path: z.array(z.string()), line: z.string() })
/** Release 0.2.0 stored all lines of a change, because it did not know which of them ended the daemon. */
const Change = z.object({ version: z.string(), lines: z.array(Place) })
/** All later versions read this format. Another format gets another number. */
const Stored = z.object({ format: z.literal(1), changes: z.array(Change) })
type FatalChange = z.output<typeof Change>

/** More edits than anybody makes until FRR is upgraded. */
const CHANGES_MAX = 100

export class FatalLines {
  readonly #path: string
  readonly #log: Pick<Logger, 'warn' | 'error'>
  #changes: readonly FatalChange[]

  constructor(dir: string, log: Pick<Logger, 'warn' | 'error'>) {
    this.#path = join(dir, 'fatal-lines.json')
    this.#log = log
    this.#changes = read(this.#path)
  }

  /** A line that this version of FRR must not get. Another version gets it once. */
  find(text: readonly RawLine[], version = ''): RawLine | undefined {
    const inText = ({ line }: PlacedLine) => text.find((raw) => raw.line === line)
    const found = this.#changes
      .filter((change) => change.version === version)
      .map((change) => change.lines.filter(({ line }) => line !== '').map(inText))
      .find((lines) => lines.length > 0 && lines.every(Boolean))
    return found?.[0]
  }

  /** Waits until the file has the line, because FRR gets it again otherwise. */
  async add({ path, line }: PlacedLine, version = ''): Promise<void> {
    const lines = [{ path: [...path], line }]
    this.#changes = [...this.#changes, { version, lines }].slice(-CHANGES_MAX)
    const fields = { op: 'frr', lines: [placeWithoutSecrets(path, line)] }
    this.#log.error(
      fields,
      'FRR stopped answering when it got this line, and does not get it again',
    )
    const text = `${JSON.stringify({ format: 1, changes: this.#changes })}\n`
    await replaceFile(this.#path, text, { mode: 0o600, isSynced: true }).catch((error: unknown) => {
      const sentence = 'cannot keep this line for the next start, and FRR would get it again'
      this.#log.warn({ op: 'frr', error }, sentence)
    })
  }
}

function read(path: string): readonly FatalChange[] {
  try {
    return Stored.parse(JSON.parse(readFileSync(path, 'utf8'))).changes
  } catch {
    // There is no such file on most nodes. Without it FRR gets the lines once more.
    return []
  }
}
