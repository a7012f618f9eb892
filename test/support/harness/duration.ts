// Lets time pass where the time itself is a part of the scene. Code that waits for a result uses `eventually` or `until`,
// because a fixed time is too long on a fast machine and too short on a busy one.
import { setTimeout as delay } from 'node:timers/promises'

/**
 * - `state`: a fault, or the rest between two faults, lasts so long.
 * - `pace`: a client pauses so long between two requests.
 * - `listening`: an observer collects so long what arrives, because no event shows that a machine stays silent.
 */
export type DurationOf = 'state' | 'pace' | 'listening'

/** The first argument is for the reader. If none of its values fits, the caller waits for a condition. */
export const letTimePass = (_of: DurationOf, ms: number): Promise<void> => delay(ms)
