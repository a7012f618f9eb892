// Pure. Lists what a checkout has lost, changed or newly demands, compared with a release. Additions are no difference.
import type { CaseAnswers } from './case-answers.ts'
import type { Observation } from './observe.ts'
import type { Facts, Surface } from './surface.ts'

export const differences = (released: Observation, now: Observation): string[] =>
  [
    ...offerChanges(released, now),
    ...newDemands(released, now),
    ...answerChanges(released, now),
  ].sort()

/** A permission for one name is part of that for all names. */
const widened = (key: string): string => key.replace(/(?<= may \S+ \S+ )\S+$/, '*')

/** An empty object may get fields. */
const hasGrown = (key: string, was: string, now: Facts): boolean =>
  was === '{}' && Object.keys(now).some((other) => other.startsWith(`${key}.`))

function changesOf(released: Facts, now: Facts): (readonly [what: string, values: string])[] {
  return Object.entries(released).flatMap(([key, was]) => {
    const is = now[key] ?? now[widened(key)]
    if (is === was || hasGrown(key, was, now)) return []
    return [
      is === undefined ? [`lost: ${key}`, ''] : [`changed: ${key}`, `: ${was} → ${is}`],
    ] as const
  })
}

const offerChanges = (released: Surface, now: Surface): string[] =>
  changesOf(released.offers, now.offers).map((parts) => parts.join(''))

function newDemands(released: Surface, now: Surface): string[] {
  const offered = Object.keys(released.offers)
  const isMet = (key: string, is: string): boolean => {
    const [subject = '', demand = ''] = key.split(' | ')
    // Nobody has written a field or an object that is new.
    if (!(subject in released.offers)) return true
    if (subject === 'chart')
      return offered.some((offer) => `${offer}.`.startsWith(`chart ${demand}.`))
    const was = released.demands[key] ?? released.demands[widened(key)]
    if (was === undefined) return false
    if (demand.startsWith('max')) return Number(is) >= Number(was)
    return demand.startsWith('min') ? Number(is) <= Number(was) : is === was
  }
  const unmet = Object.entries(now.demands).filter(([key, is]) => !isMet(key, is))
  return [...Map.groupBy(unmet, ([key]) => key.split(' | ')[0])].flatMap(([subject, all]) => {
    const demands = all.map(([key, is]) => `${key.split(' | ')[1]} ${is}`.trim())
    const permissions = demands.filter((demand) => demand.startsWith('may ')).sort()
    const others = demands.filter((demand) => !permissions.includes(demand))
    return [
      ...others.map((demand) => `demanded: ${subject}: ${demand}`),
      ...(permissions.length > 0
        ? [
            `permissions: ${subject}: ${permissions.map((text) => text.replaceAll(/^may | \*$/g, '')).join(', ')}`,
          ]
        : []),
    ]
  })
}

/** The same difference in many cases is one line, with the first of them as an example. */
function answerChanges(released: Observation, now: Observation): string[] {
  const found = Object.entries(released.answers).flatMap(([name, was]) =>
    caseChanges(was, now.answers[name]!).map(([what, values]) => ({ name, what, values })),
  )
  return [...Map.groupBy(found, ({ what }) => what.replaceAll(/\[\d+\]/g, '[]'))].map(
    ([what, all]) => {
      const { name, values } = all[0]!
      const others = new Set(all.map(({ name }) => name)).size - 1
      return `${what}, in ${name}${others > 0 ? ` and ${others} more` : ''}${values}`
    },
  )
}

function caseChanges(was: CaseAnswers, is: CaseAnswers) {
  const only = (lines: readonly string[], others: readonly string[], what: string) =>
    lines
      .filter((line) => !others.includes(line))
      .map((line) =>
        line
          .split(' > ')
          .at(-1)!
          .replace(/^(neighbor|bgp router-id|network|route-map) \S+/, '$1 X'),
      )
      .map((line) => [`${what} "${line}"`, ''] as const)
  return [
    ...changesOf(was.facts, is.facts),
    ...only(was.frrConf, is.frrConf, 'lost: frr.conf line'),
    ...only(is.frrConf, was.frrConf, 'changed: frr.conf has the new line'),
  ]
}
