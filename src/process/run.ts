// Runs a process from its start to its end: opens the listeners, starts the passes, and waits for the last writes.
// Several components of one process share all of this.
import { setTimeout as delay } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import type { HttpRoute } from '../http/routes.ts'
import { StatusFeed } from '../status/feed.ts'
import { pageRoutes } from '../status/page-files.ts'
import { together } from '../tasks/at-once.ts'
import { type ClusterListening, openListeners } from './listening.ts'
import { aborted } from './object-source.ts'
import { PassLoop } from './pass-loop.ts'
import { Passes, type PassesOptions, type SideServer } from './passes.ts'
import { QuietMemory } from './quiet-memory.ts'
import type { WorldSnapshot } from './snapshot.ts'

export interface ProcessOptions extends PassesOptions {
  readonly signal: AbortSignal
  /** How long the process waits at its end for background work. */
  readonly finishMs?: number
  /** Opens the webhook. The process is ready only when the webhook is. */
  readonly serve?:
    | ((admissionContext: () => ReturnType<WorldSnapshot['admissionContext']>) => SideServer)
    | undefined
  readonly cluster?: ClusterListening | undefined
  /** More pages. */
  readonly pages?: readonly (readonly [string, HttpRoute])[] | undefined
}

const FINISH_MS = 5_000
/**
 * By default V8 optimizes thousands of functions in a burst of Services, which costs CPU time and memory. The flag
 * cannot stand among those of bin/ferrule.js, which older versions of Node run, too.
 */
const OPTIMIZE_LATE = '--invocation-count-for-turbofan=20000'

/** Returns the exit code. */
export async function runComponents(running: ProcessOptions): Promise<number> {
  // With `--once` there is no loop.
  using passes = new Passes(running, () => running.flags.once || loop.markDirty())
  const { flags, components, signal, log, source, metrics } = running
  if (flags.once) {
    await Promise.race([source.ready, aborted(signal)])
    if (!signal.aborted) return await runOnce(running, passes)
    log.warn({ op: 'shutdown' }, 'stopped before the pass began')
    return 1
  }
  setFlagsFromString(OPTIMIZE_LATE)
  await using serving = running.serve?.(() => passes.admissionContext())
  using feed = new StatusFeed({ look: () => passes.status(serving) })
  const routes = passes.routes(serving, [
    ...pageRoutes(),
    ...feed.routes(),
    ...(running.pages ?? []),
  ])
  await using _listeners = await openListeners({ flags, routes, log, cluster: running.cluster })
  using memory = new QuietMemory()
  const onEnd = () => {
    memory.busy()
    feed.look()
  }
  const loop = new PassLoop({
    pass: () => metrics.timePass(() => passes.run()),
    log,
    metrics,
    onEnd,
  })
  source.onChange(loop.markDirty)
  for (const work of running.background ?? []) work.onChange(loop.markDirty)
  for (const component of components) {
    component.onChange?.(loop.markDirty)
    component.loops?.onReport(() => {
      passes.keepAccepted()
      if (passes.hasNewProgress()) loop.markDirty()
      else onEnd()
    })
  }
  log.info({ op: 'startup', roles: components.map(({ name }) => name).join() }, 'running')
  // A plan from half of the objects would withdraw everything that the other half needs.
  await Promise.race([source.ready, aborted(signal)])
  if (!signal.aborted) loop.start()
  await aborted(signal)
  await loop.stop()
  await finishInTime(running)
  const hasFrr = components.some(({ name }) => name === 'speaker')
  log.info({ op: 'shutdown' }, hasFrr ? 'stopped; FRR keeps its configuration' : 'stopped')
  return 0
}

async function runOnce(running: ProcessOptions, passes: Passes): Promise<number> {
  const { components, log, source } = running
  const pass = async () => {
    await passes.run()
    if (!source.writes.controller.hasHeldBack) return
    await source.writes.flush()
    await passes.run()
  }
  try {
    // Also after a failure, which the loops of a component would repeat.
    await pass().finally(() => finishAll(running))
    if (passes.status().controller?.isLeading === false) throw new Error('another controller leads')
    return components.some((component) => (component.problems?.() ?? []).length > 0) ? 1 : 0
  } catch (error) {
    log.error({ op: 'pass', error }, 'the pass failed')
    return 1
  }
}

/** Finishes every component, also when one of them fails. */
async function finishAll({ components, source }: ProcessOptions): Promise<void> {
  await together(components.map(async (component) => await component.finish?.())).finally(() =>
    source.writes.flush(),
  )
}

/** Limits the wait: without the API server, statuses cannot be written, and the process still has to leave the gossip. */
async function finishInTime(running: ProcessOptions): Promise<void> {
  const { log, finishMs = FINISH_MS } = running
  const failed = (error: unknown) =>
    log.warn({ op: 'shutdown', error }, 'stopped before all statuses were written')
  const late = delay(finishMs, new Error(`not finished within ${finishMs / 1000} s`), {
    ref: false,
  })
  const finished = finishAll(running).catch(failed)
  const error = await Promise.race([finished, late])
  if (error) failed(error)
}
