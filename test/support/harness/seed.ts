// The runner loads this before every test file. Property tests then draw the same inputs in each run, so that a
// failure of `make test` is about the change. The drills set PROPERTIES=random, and SEED=… repeats a failure.
import * as fc from 'fast-check'

const { SEED, PROPERTIES } = process.env
if (SEED !== undefined || PROPERTIES !== 'random') fc.configureGlobal({ seed: Number(SEED ?? 1) })
