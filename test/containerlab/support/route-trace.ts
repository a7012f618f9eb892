// Records every change of a router's kernel routes with the new next hops and the time. This works in the
// same way for every router program, with a precision of 1 ms.
import { createInterface } from 'node:readline'
import { execa } from 'execa'
import type { Netns } from '../../../tools/lab/netns.ts'
import { until } from '../../../tools/lab/until.ts'
import { parseRouteLine, type RouteLine } from '../../support/lab/route-line.ts'

export interface RouteChange extends RouteLine {
  /** Milliseconds since 1970, with fractions. */
  readonly at: number
}

export interface RouteTrace extends AsyncDisposable {
  /** All changes, oldest first. The list grows. */
  readonly changes: readonly RouteChange[]
}

/** An address that no topology uses. */
const PROBE = '203.0.113.77'

export const now = (): number => performance.timeOrigin + performance.now()

export async function traceRoutes(netns: Netns): Promise<RouteTrace> {
  const changes: RouteChange[] = []
  const argv = ['-n', netns.id, '-o', 'monitor', 'route']
  const child = execa('ip', argv, { buffer: false, reject: false })
  createInterface({ input: child.stdout }).on('line', (line) => {
    const change = parseRouteLine(line)
    if (change) changes.push({ at: now(), ...change })
  })
  const trace = {
    changes,
    [Symbol.asyncDispose]: async () => {
      child.kill('SIGTERM')
      await child
    },
  }
  // `ip monitor` prints nothing when it starts to listen, so the test changes a route until it appears.
  await until(`the routes of ${netns.id} are watched`, async () => {
    await netns.ip(`route replace blackhole ${PROBE}`, `route del blackhole ${PROBE}`)
    return changes.length > 0
  })
  return trace
}
