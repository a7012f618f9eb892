// `ferrule ui`: serves the page of the whole cluster on this machine, and opens it in the browser. It reads the API server
// with the user's own permissions, so it needs no forwarded port, and works while no controller does.
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import { onlyLocal } from '../http/gate.ts'
import type { HttpAnswer } from '../http/routes.ts'
import { openServer } from '../http/server.ts'
import { readWorld, type WorldRead } from '../inspect/asked-world.ts'
import { printExplanation } from '../inspect/explanation.ts'
import { type ObjectReader, openReader } from '../inspect/object-reader.ts'
import { OBJECTS_USAGE, objectsFlags, speakerFlagsOfView } from '../inspect/objects-flags.ts'
import { type ClusterView, observeCluster } from '../inspect/observe-cluster.ts'
import { observeService } from '../inspect/observe-service.ts'
import { repeatedly } from '../inspect/output.ts'
import { describe } from '../net/describe.ts'
import { planFlags, RUNNING_FLAGS_HELP } from '../program/component-flags.ts'
import { type FlagValues, onlyFlags, portFlag, textFlag } from '../program/flags.ts'
import type { CommandHelp } from '../program/help.ts'
import { version } from '../program/installed-file.ts'
import { print, warn, withoutControls } from '../program/print.ts'
import type { ProcessStatus } from '../report/process-status.ts'
import { StatusFeed } from '../status/feed.ts'
import { pageRoutes } from '../status/page-files.ts'

const flags = {
  ...objectsFlags,
  ...speakerFlagsOfView,
  port: portFlag('Port of the page on loopback. 0 chooses a free port.', 0),
  browser: textFlag('Program that opens the page, or none. By default that of your desktop.', '', {
    env: 'BROWSER',
    value: 'PROGRAM',
  }),
}

export const help: CommandHelp = {
  usage: `ui ${OBJECTS_USAGE} [--port PORT]`,
  about: [
    'Opens a page in your browser that shows all nodes, pools and Services, failures first. Click the name of a Service to see its explanation.',
    'The command reads the API server with your permissions every few seconds, until Ctrl-C. The address that it prints has a random token, so other users of this machine cannot open the page.',
    RUNNING_FLAGS_HELP,
  ],
  examples: {
    ui: 'Open the page',
    'ui --port 8080 --browser none': 'Only serve it, on a fixed port',
  },
  flags,
}

const LOOPBACK = '127.0.0.1'
const EVERY_MS = 3_000

export async function run(args: string[], signal: AbortSignal): Promise<number> {
  const given = onlyFlags(flags, args)
  using reader = await openReader(given, signal)
  let status: ProcessStatus | undefined
  let read: WorldRead | undefined
  const look = async (): Promise<ProcessStatus> => {
    try {
      const [view, history] = await Promise.all([observeCluster(reader, given), reader.history?.()])
      read = view.read
      return { ...statusOf(view), history }
    } catch (error) {
      // Only a failure of the first attempt ends the command.
      if (!status) throw error
      return { ...status, outage: describe(error) }
    }
  }
  const answer = (query: URLSearchParams) =>
    explain(query.get('service') ?? '', { reader, read, given }).catch((error: unknown) => ({
      status: 502,
      text: describe(error),
    }))
  await using stack = new AsyncDisposableStack()
  let feed: StatusFeed | undefined
  for await (status of repeatedly(look, { everyMs: EVERY_MS, signal })) {
    feed?.look()
    if (feed) continue
    feed = stack.use(new StatusFeed({ look: () => status! }))
    const routes = new Map([...pageRoutes(), ...feed.routes(), ['/explain', { answer }]])
    const onError = (error: unknown) => warn(`ferrule: ${describe(error)}`)
    const pathToken = randomBytes(16).toString('hex')
    const { port } = stack.use(
      await openServer({
        host: LOOPBACK,
        port: given.port,
        routes,
        pathToken,
        gate: onlyLocal,
        onError,
      }),
    )
    const url = `http://${LOOPBACK}:${port}/${pathToken}/`
    print(url)
    if (given.browser === 'none') continue
    try {
      void openBrowser(given.browser, await writeForwarder(url, stack))
    } catch (error) {
      warn(`cannot open a browser: ${describe(error)}; open the address above yourself`)
    }
  }
  return 0
}

interface UiSource {
  readonly reader: ObjectReader
  /** The objects that the page shows. Undefined if the user may not read all kinds. */
  readonly read: WorldRead | undefined
  readonly given: FlagValues<typeof flags>
}

async function explain(service: string, { reader, given, ...last }: UiSource): Promise<HttpAnswer> {
  const all = { ...onlyFlags(planFlags, []), ...given, nodeName: '' }
  const read = last.read ?? (await readWorld(reader, all))
  if (!read.world.services.has(service)) return { status: 404, text: 'There is no such Service.' }
  const { explanation, context } = await observeService(reader, read, { service, flags: all })
  return { text: withoutControls(printExplanation(explanation, context)) }
}

const statusOf = ({ findings: cluster, read }: ClusterView): ProcessStatus => ({
  version: version(),
  cluster,
  canExplain: true,
  controller: read && { kind: 'controller', isLeading: true, plan: read.allocation },
})

/** Every user can read the arguments of a process. So the browser gets a file that only this user can read, and that leads to `url`. */
async function writeForwarder(url: string, stack: AsyncDisposableStack): Promise<string> {
  // Ubuntu's browsers are snaps, which see neither /tmp nor hidden folders.
  const parent = existsSync('/snap') ? homedir() : tmpdir()
  const folder = stack.use(await mkdtempDisposable(join(parent, 'ferrule-ui-')))
  const file = join(folder.path, 'open.html')
  const html = `<!doctype html><meta http-equiv="refresh" content="0; url=${url}">\n`
  await writeFile(file, html, { mode: 0o600 })
  return file
}

async function openBrowser(named: string, file: string): Promise<void> {
  const program = named || (process.platform === 'darwin' ? 'open' : 'xdg-open')
  // The browser stays when this command ends.
  const browser = execa(program, [file], { stdio: 'ignore', detached: true, reject: false })
  browser.nodeChildProcess.unref()
  if ((await browser).failed)
    warn(`${program} did not open a browser; open the address above yourself`)
}
