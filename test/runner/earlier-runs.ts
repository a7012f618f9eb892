// Keeps the duration of each job outside git, so that the next run can start the longest jobs first.
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { ROOT } from '../support/repository/source.ts'

const PATH = join(ROOT, '.cache/test-seconds.json')

export async function readSeconds(): Promise<Map<string, number>> {
  try {
    return new Map(Object.entries(JSON.parse(await readFile(PATH, 'utf8'))))
  } catch {
    // The file is missing, or an interrupted run left it incomplete. Without it a run is only slower.
    return new Map()
  }
}

export async function writeSeconds(seconds: ReadonlyMap<string, number>): Promise<void> {
  await mkdir(dirname(PATH), { recursive: true })
  await writeFile(PATH, JSON.stringify(Object.fromEntries(seconds), null, 1))
}
