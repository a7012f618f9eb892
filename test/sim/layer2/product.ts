// Loads layer 2 of today's sources and of the last release, with stand-ins.ts in place of the files that call the kernel.
// Everything else is the product: the gossip, the election, both threads of the responder, and the bytes of its frames.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { registerHooks } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { unpackLastRelease } from '../../support/repository/release.ts'
import { ROOT } from '../../support/repository/source.ts'
import { withSwitchableRows } from './rows.ts'

const STAND_INS = new URL('./stand-ins.ts', import.meta.url).href
const DECIDE = pathToFileURL(join(ROOT, 'src/l2/disputes/decide.ts')).href

/** By importing file: the imports that stand-ins.ts replaces. */
const REPLACED: Readonly<Record<string, RegExp>> = {
  'l2/responder.ts': /kernel\/|thread/,
  'l2/worker.ts': /kernel\/|link-watch/,
  'l2/announce/announcer.ts': /kernel\//,
  'membership/members.ts': /udp|acceptor|node:crypto/,
  'membership/outgoing-streams.ts': /node:net|wire\/stream/,
}

const EDITS: Readonly<Record<string, readonly [RegExp, string]>> = {
  // The rest of the file connects the class to a real thread.
  'l2/worker.ts': [
    /^(?:assert\(parentPort|export function openWorker).*/ms,
    'export { Layer2Worker }',
  ],
  // Shared memory is freed late, and thousands of runs would need gigabytes for their counters.
  'l2/counters.ts': [/ADDRESSES_MAX = \w+/, 'ADDRESSES_MAX = 64'],
  // A real import would end at another virtual time in each run.
  'membership/line-keeper.ts': [
    /^(.*)await import\('.\/line-socket.ts'\)/s,
    `import * as standIns from '${STAND_INS}';$1standIns`,
  ],
  // A member without the fast detector stands for MetalLB.
  'membership/swim/ring.ts': [/vsn: VSN/, 'vsn: fastDetector ? VSN : VSN.with(4, 0)'],
}

const fileOf = (url = ''): string => url.split('/src/').at(-1)!

const edited = new Set<string>()

registerHooks({
  resolve: (specifier, context, next) =>
    next(REPLACED[fileOf(context.parentURL)]?.test(specifier) ? STAND_INS : specifier, context),
  load(url, context, next) {
    const loaded = next(url, context)
    if (url === DECIDE) return { ...loaded, source: withSwitchableRows(String(loaded.source)) }
    const edit = EDITS[fileOf(url)]
    if (!edit) return loaded
    assert.match(String(loaded.source), edit[0])
    edited.add(fileOf(url))
    return { ...loaded, source: String(loaded.source).replace(...edit) }
  },
})

export type Product = typeof import('../../../src/l2/responder.ts') &
  typeof import('../../../src/l2/counters.ts') &
  typeof import('../../../src/membership/members.ts') &
  typeof import('../../../src/speaker/layer2/gossip.ts') &
  typeof import('../../../src/speaker/layer2/layer2-loop.ts') &
  typeof import('../../../src/speaker/layer2/layer2-ownership.ts') &
  typeof import('../../../src/speaker/layer2/takeovers.ts') & {
    Layer2Worker: import('./stand-ins.ts').WorkerClass
  }

async function load(root: string): Promise<Product> {
  const speaker = ['gossip', 'layer2-loop', 'layer2-ownership', 'takeovers']
  const files = ['l2/counters', 'l2/responder', 'l2/worker', 'membership/members']
  const paths = [...files, ...speaker.map((name) => `speaker/layer2/${name}`)]
  const modules = await Promise.all(paths.map((path) => import(join(root, 'src', `${path}.ts`))))
  return Object.assign({}, ...modules)
}

export async function loadLastRelease(): Promise<Product> {
  const dir = mkdtempSync(join(tmpdir(), 'ferrule-release-'))
  try {
    await unpackLastRelease(join(dir, 'tree'))
    return await load(join(dir, 'tree'))
  } finally {
    rmSync(dir, { recursive: true })
  }
}

export const TODAY: Product = await load(ROOT)
for (const file of Object.keys(EDITS)) {
  assert.ok(edited.has(file), `${file} was imported before its edit. Take it from TODAY.`)
}
