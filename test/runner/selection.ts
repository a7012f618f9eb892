// Pure. Turns the runner's arguments into the stages of a run.
import { DRILLS } from './drills.ts'
import { CHECKS, type Job, jobsOf, jobsOfDrill } from './jobs.ts'
import { type TestFile, TIERS } from './tiers.ts'

/** Stages run one after the other: the tests are one, and each part of the drills is one. */
export interface Stage {
  readonly name: string
  readonly jobs: readonly Job[]
  /** Each job keeps a processor busy, so no more of them run at once. */
  readonly isBusy?: boolean
}

export const USAGE = `usage: node test/runner/main.ts all|checks|TIER… [PART OF A PATH…] [--test-name-pattern=REGEX]
       node test/runner/main.ts drills [PART…] [PART OF A PATH…] [--test-name-pattern=REGEX]

tiers: ${TIERS.join(', ')}
parts of the drills:
${[...DRILLS].map(([name, { about }]) => `  ${name.padEnd(12)}${about}`).join('\n')}`

/** Returns a sentence when the arguments select nothing, so that a typing error never passes. */
export function selectStages(args: readonly string[], all: readonly TestFile[]): Stage[] | string {
  const flags = args.filter((arg) => arg.startsWith('-'))
  // With another flag, such as --help or --version, Node.js would run no test.
  const foreign = flags.find((flag) => !flag.startsWith('--test-'))
  if (foreign !== undefined) return `"${foreign}" runs no test`
  const isDrills = args[0] === 'drills'
  const known = isDrills ? ['drills', ...DRILLS.keys()] : ['all', 'checks', ...TIERS]
  const words = args.filter((arg) => !known.includes(arg) && !flags.includes(arg))
  const isNamed = ({ path }: TestFile) => words.some((word) => path.includes(word))
  const files = words.length === 0 ? all : all.filter(isNamed)

  const has = (name: string) => args.includes(name) || args.includes('all')
  // A drill runs with its tier only when an argument names its file.
  const tests = files.filter((file) => has(file.tier) && (!file.drill || isNamed(file)))
  const parts = [...DRILLS.keys()].filter((part) => args.includes(part))
  const stages = isDrills
    ? (parts.length > 0 ? parts : [...DRILLS.keys()]).flatMap((part) =>
        stagesOfDrill(part, jobsOfDrill(part, files, flags)),
      )
    : [{ name: 'tests', jobs: [...(has('checks') ? CHECKS : []), ...jobsOf(tests, flags)] }]

  const argv = stages.flatMap(({ jobs }) => jobs.flatMap((job) => job.argv))
  const unknown = words.find(
    (word) => !argv.some((arg) => arg.endsWith('.test.ts') && arg.includes(word)),
  )
  if (unknown !== undefined)
    return `"${unknown}" is no ${isDrills ? 'part' : 'tier'}, and selects no file`
  if (argv.length === 0) return 'the arguments select no test'
  return stages.filter(({ jobs }) => jobs.length > 0)
}

/** A guest on a shared processor misses the timers of its protocols, so guests have a stage of their own. */
function stagesOfDrill(part: string, jobs: readonly Job[]): Stage[] {
  const isGuest = ({ tier }: Job) => tier === 'guest'
  return [
    { name: `drills ${part}`, jobs: jobs.filter((job) => !isGuest(job)) },
    { name: `drills ${part}, in guests`, jobs: jobs.filter(isGuest), isBusy: true },
  ]
}
