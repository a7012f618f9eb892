// Keeps the effects of the raw text beside frr.conf. Without the file, the next speaker could not tell which of FRR's lines
// belong to which line of the text, and `ferrule status` would take them for changes by hand.
import { readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import * as z from 'zod'
import { replaceFile } from '../../tasks/replace-file.ts'
import { LineEffect } from './effects.ts'

/** All later versions read this format. Another format gets another number. */
const Stored = z.object({
  format: z.literal(1),
  /** The raw text that FRR runs. */
  text: z.string(),
  /** False after a change that did not end with this text. */
  isWhole: z.boolean(),
  /** Its lines that frr.conf has as comments, from 0. */
  idle: z.array(z.number()).readonly(),
  effects: z.array(LineEffect).readonly(),
})
export type RawInForce = Readonly<Omit<z.output<typeof Stored>, 'format'>>

const pathIn = (configDir: string): string => join(configDir, 'raw-effects.json')

/** Undefined on a node without raw text, and after a release that wrote no such file. */
export async function readEffects(configDir: string): Promise<RawInForce | undefined> {
  try {
    return Stored.parse(JSON.parse(await readFile(pathIn(configDir), 'utf8')))
  } catch {
    // The speaker then takes the text from frr.conf, and writes the file again.
    return undefined
  }
}

/** The text may have passwords. */
export async function writeEffects(configDir: string, raw: RawInForce): Promise<void> {
  if (raw.text === '' && raw.effects.length === 0)
    return await rm(pathIn(configDir), { force: true })
  await replaceFile(pathIn(configDir), JSON.stringify({ ...raw, format: 1 }), { mode: 0o600 })
}
