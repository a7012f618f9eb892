// Sends a GET request over HTTPS from another machine. The file is also the program that runs there: it reads a bearer
// token from stdin, accepts every certificate, because Ferrule's is self-signed, and prints the answer as JSON.
import { request } from 'node:https'
import { text } from 'node:stream/consumers'
import type { Netns } from '../../../tools/lab/netns.ts'

export interface Answer {
  readonly status: number
  readonly body: string
}

export async function ask(netns: Netns, url: string, token = ''): Promise<Answer> {
  const argv = [process.execPath, import.meta.filename, url]
  return JSON.parse(await netns.exec(argv, { input: token }))
}

if (import.meta.main) {
  const token = (await text(process.stdin)).trim()
  const headers = token === '' ? {} : { authorization: `Bearer ${token}` }
  const options = { headers, agent: false, rejectUnauthorized: false } as const
  const call = request(process.argv[2] ?? '', options, async (response) => {
    const answer: Answer = { status: response.statusCode ?? 0, body: await text(response) }
    process.stdout.write(JSON.stringify(answer))
  })
  call.end()
}
