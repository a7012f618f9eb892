// Pure. Decides whether a router offers the restart time 0. FRR offers long-lived graceful restart also as a mere helper, so
// BIRD keeps the routes of a dead node for the restart time, 120 s by default, after the hold time (RFC 9494 §4.2).
// `graceful-restart-disable` would reset running sessions, and drop learned routes while a neighbor restarts.
import type { BgpNeighbor } from './neighbor.ts'

/** Also in short forms. `graceful-restart-disable` and `graceful-restart-helper` need no restart time. */
const GRACEFUL_RESTART = /graceful-r[a-z]*(?![a-z-])/i

/** FRR has one restart time for all neighbors of a router. Only FRR knows which router a line of raw text belongs to. */
export const hasNoRestartTime = (
  neighbors: readonly BgpNeighbor[],
  rawTexts: readonly string[],
): boolean =>
  !neighbors.some(({ peer }) => peer.enableGracefulRestart) &&
  !rawTexts.some((text) => GRACEFUL_RESTART.test(text))
