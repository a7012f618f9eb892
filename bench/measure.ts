// The result of a benchmark, and how samples become one row of the table. All benchmarks share it, so that
// their numbers are comparable.

export interface Row {
  readonly what: string
  readonly unit:
    | 'µs'
    | 'ms'
    | 's'
    | '/s'
    | 'kB'
    | 'MB'
    | 'Mbit/s'
    | '%'
    | 'files'
    | 'requests'
    | 'writes'
    | 'members'
    | 'series'
    | 'entries'
    | 'events'
  readonly samples: readonly number[]
  /** The highest median that the design allows. */
  readonly budget?: number
  /** Another way to do the same, or fixed work of the same size, measured in the same run. */
  readonly baseline?: Baseline | undefined
  /** A second comparison, which gets no ratio. */
  readonly also?: Baseline | undefined
}

export interface Baseline {
  readonly what: string
  readonly samples: readonly number[]
}

/** Compares the rows of the first table with those of up to two others, which have these names. */
export function besideOthers(
  [own = [], ...others]: readonly Row[][],
  names: readonly string[],
): Row[] {
  return own.map((row) => {
    const [baseline, also] = others.map((rows, at) => {
      const samples = rows.find(({ what }) => what === row.what)?.samples
      return samples && { what: names[at]!, samples }
    })
    return { ...row, baseline, also }
  })
}

export interface BenchOptions {
  /** Fewer measurements and smaller worlds. */
  readonly quick: boolean
  /** Whether to measure the case of this name. `--only` chooses. */
  readonly wants: (name: string) => boolean
  /** False in the run of an earlier commit. A benchmark then leaves out a baseline that takes long. */
  readonly hasBaselines: boolean
  /** Progress for the person who waits. */
  readonly say: (line: string) => void
}

export interface Bench {
  readonly about: string
  /** Returns the reason why the benchmark cannot run on this machine, or undefined. */
  readonly whyNot?: () => Promise<string | undefined>
  readonly run: (options: BenchOptions) => Promise<Row[]>
}

/** The value below which this share of the samples lies; between two samples, the upper one. */
export function quantile(samples: readonly number[], share: number): number {
  const sorted = [...samples].sort((a, b) => a - b)
  return sorted[Math.min(sorted.length - 1, Math.ceil(share * sorted.length - 1e-9) - 1)]!
}

export const median = (samples: readonly number[]): number => quantile(samples, 0.5)

/** The median of the samples, divided by the median of the baseline. */
export function ratio({ samples, baseline }: Row): number | undefined {
  return baseline && median(samples) / median(baseline.samples)
}

/** Runs `work` and returns the time of each round. The first rounds only warm up and are not counted. */
export function measure(rounds: number, warmUp: number, work: (round: number) => void): number[] {
  const samples: number[] = []
  for (let round = -warmUp; round < rounds; round++) {
    const started = performance.now()
    work(round)
    if (round >= 0) samples.push(performance.now() - started)
  }
  return samples
}

/** Milliseconds since 1970, with fractions. Other processes of this machine have the same clock. */
export const wallNow = (): number => performance.timeOrigin + performance.now()
