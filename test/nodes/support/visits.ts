// Visits URLs from another machine, each visit with a new connection. The file is also the program that runs there: it
// prints one result for each visit as JSON.
import { get } from 'node:http'
import { text } from 'node:stream/consumers'
import type { Netns } from '../../../tools/lab/netns.ts'

const TIMEOUT_MS = 5000

/** Resolves with the bodies of the answers, and for failed visits with the code of the error, by URL. */
export async function visit(
  netns: Netns,
  urls: readonly string[],
  times: number,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const argv = [process.execPath, import.meta.filename, String(times), ...urls]
  return new Map(JSON.parse(await netns.exec(argv)) as [string, string[]][])
}

const once = (url: string): Promise<string> =>
  new Promise((resolve) => {
    const failed = (error: NodeJS.ErrnoException) => resolve(error.code ?? error.name)
    const options = { agent: false, signal: AbortSignal.timeout(TIMEOUT_MS) }
    get(url, options, (response) => void text(response).then(resolve, failed)).on('error', failed)
  })

if (import.meta.main) {
  const [times, ...urls] = process.argv.slice(2)
  const results = urls.map(async (url) => [
    url,
    await Promise.all(Array.from({ length: Number(times) }, () => once(url))),
  ])
  process.stdout.write(JSON.stringify(await Promise.all(results)))
}
