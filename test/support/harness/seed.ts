// The seed of every test that draws its cases. It is fixed, so that a failure of `make test` or of a release is about
// the change. The scheduled drills set SEED to a drawn number, and the same SEED=… repeats their failure.
// The runner loads this file before every test file, so it also seeds the property tests.
import * as fc from 'fast-check'

export const SEED: number = Number(process.env.SEED ?? 1)

if (!Number.isSafeInteger(SEED))
  throw new Error(`SEED is "${process.env.SEED}", not a whole number`)

fc.configureGlobal({ seed: SEED })

/**
 * How many cases a test draws. `make test` takes the usual number. The part `random` of the drills takes all: it runs
 * every file that imports this function with SIM=all.
 */
export const runCount = ({ usual, all }: Readonly<Record<'usual' | 'all', number>>): number =>
  process.env.SIM === 'all' ? all : usual
