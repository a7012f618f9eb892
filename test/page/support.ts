// Serves the status page with a given status and opens it in Debian's Chromium.

import { existsSync } from 'node:fs'
import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core'
import { openServer } from '../../src/http/server.ts'
import type { ProcessStatus } from '../../src/report/process-status.ts'
import { StatusFeed } from '../../src/status/feed.ts'
import { pageRoutes } from '../../src/status/page-files.ts'
import { skipOutsideCi } from '../support/harness/skip.ts'

/** The limit for each wait. On an idle machine a wait takes less than a second. */
const WAIT_MS = 15_000
const CHROMIUM = '/usr/bin/chromium'

/** The reason to skip the tests, or false. In CI they are never skipped. */
export const whyNoBrowser = (): string | false =>
  skipOutsideCi(!existsSync(CHROMIUM) && 'Chromium is missing; npm run setup installs it')

export const openBrowser = (): Promise<Browser> =>
  // Root in a container can rarely create the namespaces of Chromium's sandbox. The tests load only
  // Ferrule's own pages, so they do not need it.
  chromium.launch({ executablePath: CHROMIUM, args: ['--no-sandbox', '--disable-dev-shm-usage'] })

export interface Scene extends AsyncDisposable {
  readonly url: string
  readonly port: number
  /** Changes the status that the page shows. */
  show(status: ProcessStatus): void
}

export interface SceneOptions {
  /** 0 means any free port. */
  readonly port?: number
  readonly now?: () => number
}

export async function openScene(first: ProcessStatus, options: SceneOptions = {}): Promise<Scene> {
  const { port: wanted = 0, now } = options
  let status = first
  const feed = new StatusFeed({ look: () => status, aliveMs: 200, ...(now ? { now } : {}) })
  const server = await openServer({
    host: '',
    port: wanted,
    routes: new Map([...pageRoutes(), ...feed.routes()]),
    onError: (error) => {
      throw error
    },
  })
  const { port } = server
  return {
    port,
    url: `http://127.0.0.1:${port}/`,
    show: (next) => {
      status = next
      feed.look()
    },
    [Symbol.asyncDispose]: async () => {
      feed[Symbol.dispose]()
      await server[Symbol.asyncDispose]()
    },
  }
}

export interface Visit extends AsyncDisposable {
  readonly page: Page
  /** The URLs that the page requested. */
  readonly requests: readonly string[]
  /** The errors that the browser reported. */
  readonly complaints: readonly string[]
}

export async function visit(
  browser: Browser,
  url: string,
  options: BrowserContextOptions = {},
): Promise<Visit> {
  const context = await browser.newContext({ timezoneId: 'UTC', locale: 'en-GB', ...options })
  const page = await context.newPage()
  page.setDefaultTimeout(WAIT_MS)
  const [requests, complaints]: [string[], string[]] = [[], []]
  page.on('request', (request) => requests.push(request.url()))
  page.on('pageerror', (error) => complaints.push(String(error)))
  page.on('console', (message) => {
    if (message.type() === 'error') complaints.push(message.text())
  })
  await page.goto(url)
  return { page, requests, complaints, [Symbol.asyncDispose]: () => context.close() }
}
