// The sections of the page, the most urgent first.
import { age, h, icon, joined, time } from './element.js'
import {
  ADDRESS_COLUMNS,
  ANNOUNCED_COLUMNS,
  NODE_COLUMNS,
  POOL_COLUMNS,
  PROBLEM_COLUMNS,
  SESSION_COLUMNS,
  SPEAKER_COLUMNS,
  STATE_WORDS,
  UNREACHED_COLUMNS,
  WARNING_COLUMNS,
} from './rows.js'
import { frame, tableSection } from './section.js'
import { place } from './table.js'
import { amount, count, ZONE } from './words.js'

/**
 * @import { Section } from './section.js'
 * @import { AnnouncedState, StatusChange, ListedRows, OtherPeer, StatusReport } from '../status-report.ts'
 */

/** @returns {Section} */
function troubleSection() {
  const list = h('ul', { class: 'troubles' })
  const { element } = frame('troubles', 'Failures', list)
  return {
    id: 'troubles',
    element,
    count: () => undefined,
    isShown: ({ troubles, cluster }) => troubles.length + (cluster?.wrong.matching ?? 0) > 0,
    update: ({ troubles, cluster, now }) => {
      list.replaceChildren(
        ...troubles.map(({ subject, text, since }) =>
          h(
            'li',
            {},
            icon('bad'),
            ' ',
            h('b', {}, subject),
            ` ${text} since `,
            time(since),
            ' ',
            age(since, now),
          ),
        ),
        ...(cluster?.wrong.rows ?? []).map((line) => h('li', {}, icon('bad'), ` ${line}`)),
      )
    },
  }
}

/** @returns {Section} */
function trafficSection() {
  const list = h('ul', { class: 'troubles' })
  const { element } = frame('traffic', 'Drain and hand-over', list)
  return {
    id: 'traffic',
    element,
    count: () => undefined,
    isShown: ({ speaker }) => speaker?.conditions !== undefined,
    update: ({ speaker }) => {
      const { conditions = [], passesTo = [] } = speaker ?? {}
      const passing = `Packets of moved connections go to ${passesTo.join(', ')}`
      list.replaceChildren(
        ...conditions.map(({ type, status, reason, message }) => {
          const mood = status === 'True' ? 'well' : 'warn'
          return h('li', {}, icon(mood), ' ', h('b', {}, `${type}: ${reason}`), ` ${message}`)
        }),
        ...(passesTo.length > 0 ? [h('li', {}, passing)] : []),
      )
    },
  }
}

const unreachedSection = () =>
  tableSection({
    id: 'unreached',
    title: 'Services that no node announces',
    noun: 'Service',
    columns: UNREACHED_COLUMNS,
    keyOf: ({ service }) => service,
    list: ({ unreached }) => unreached,
    count: ({ unreached, headline }) => {
      if (!unreached?.total) return undefined
      const mood = headline.mood === 'bad' ? 'bad' : 'warn'
      return { word: 'not announced', number: count(unreached.total, 'Service'), mood }
    },
    none: '',
  })

const nodeSection = () =>
  tableSection({
    id: 'nodes',
    title: 'Nodes',
    noun: 'node',
    columns: NODE_COLUMNS,
    keyOf: ({ node }) => node,
    list: ({ cluster }) => cluster?.nodes,
    count: ({ cluster }) => {
      if (!cluster?.speakers) return undefined
      const { speakers, speakersReady } = cluster
      const number = `${amount(speakersReady)} of ${count(speakers, 'speaker')}`
      return { word: 'ready', number, mood: speakersReady === speakers ? 'well' : 'bad' }
    },
    none: '',
  })

function sessionSection() {
  const others = h('div', { class: 'others' })
  return tableSection({
    id: 'sessions',
    title: 'BGP sessions',
    noun: 'session',
    columns: SESSION_COLUMNS,
    keyOf: ({ vrf, peer }) => `${vrf ?? ''} ${peer}`,
    list: ({ speaker }) => speaker?.sessions,
    count: ({ cluster }) => {
      if (!cluster?.sessions) return undefined
      const { sessions, sessionsUp } = cluster
      const number = `${amount(sessionsUp)} of ${count(sessions, 'session')}`
      return { word: 'up', number, mood: sessionsUp === sessions ? 'well' : 'bad' }
    },
    none: 'No BGP session on this node.',
    below: [others],
    also: ({ speaker }) => {
      others.hidden = (speaker?.otherPeers.rows.length ?? 0) === 0
      if (speaker) others.replaceChildren(...withoutSession(speaker.otherPeers))
    },
  })
}

/** @param {ListedRows<OtherPeer>} peers */
function withoutSession({ matching, rows }) {
  const byReason = Map.groupBy(rows, ({ sentence }) => sentence)
  const more = matching - rows.length
  return [...byReason].map(([sentence, peers]) => {
    const names = peers.map(({ name }) => h('b', {}, name))
    const rest = more > 0 ? [`${amount(more)} more`] : []
    return h('p', {}, 'No session with ', ...joined([...names, ...rest]), `: ${sentence}.`)
  })
}

function announcedSection() {
  const states = h('p', { class: 'states' })
  return tableSection({
    id: 'announced',
    title: 'Announcements of this node',
    noun: 'Service',
    columns: ANNOUNCED_COLUMNS,
    keyOf: ({ service }) => service,
    list: ({ speaker }) => speaker?.services,
    count: ({ speaker }) => {
      if (!speaker) return undefined
      const { services, states } = speaker
      const { fault, degraded } = states
      const number = `${amount(fault + degraded || states.announced)} of ${count(services.total, 'Service')}`
      if (fault > 0) return { word: 'with a problem here', number, mood: 'warn' }
      if (degraded > 0) return { word: 'announced only partly', number, mood: 'warn' }
      return { word: 'announced here', number, mood: 'well' }
    },
    none: 'No Service of type LoadBalancer.',
    above: [states],
    also: ({ speaker }) => {
      const present = Object.entries(speaker?.states ?? {}).filter(([, number]) => number > 0)
      states.hidden = present.length === 0
      const buttons = present.map(([word, number]) =>
        stateButton(/** @type {AnnouncedState} */ (word), number),
      )
      if (states.textContent !== buttons.map((button) => button.textContent).join('')) {
        states.replaceChildren(...buttons)
      }
    },
  })
}

/** Shows only the Services of this state. @param {AnnouncedState} word @param {number} number */
function stateButton(word, number) {
  const [shape, text] = STATE_WORDS[word]
  const label = `Show only Services in this state: ${text}`
  return h(
    'button',
    { type: 'button', class: `find state ${shape}`, 'data-find': `is:${word}`, title: label },
    icon(shape),
    h('b', {}, amount(number)),
    ` ${text}`,
  )
}

const poolSection = () =>
  tableSection({
    id: 'pools',
    title: 'Pools',
    noun: 'pool',
    columns: POOL_COLUMNS,
    keyOf: ({ name }) => name,
    list: ({ controller }) => (controller?.isLeading ? controller.pools : undefined),
    count: () => undefined,
    none: 'No address pool.',
  })

const addressSection = () =>
  tableSection({
    id: 'addresses',
    title: 'Addresses of Services',
    noun: 'Service',
    columns: ADDRESS_COLUMNS,
    keyOf: ({ service }) => service,
    list: ({ controller }) => (controller?.isLeading ? controller.services : undefined),
    count: () => undefined,
    none: 'No Service asks for an address.',
  })

const problemSection = () =>
  tableSection({
    id: 'problems',
    title: 'Problems',
    noun: 'problem',
    columns: PROBLEM_COLUMNS,
    keyOf: ({ kind, namespace, name, path, message }) =>
      [kind, namespace, name, path, message].join(' '),
    list: ({ problems }) => problems,
    count: ({ problems: { total } }) => {
      if (total === 0) return { word: 'valid', number: 'Configuration', mood: 'well' }
      return { word: 'to fix', number: count(total, 'problem'), mood: 'warn' }
    },
    none: '',
  })

const warningSection = () =>
  tableSection({
    id: 'warnings',
    title: 'Warnings',
    noun: 'warning',
    columns: WARNING_COLUMNS,
    keyOf: ({ kind, namespace, name, path, message }) =>
      [kind, namespace, name, path, message].join(' '),
    list: ({ controller }) => controller?.warnings,
    count: () => undefined,
    none: '',
  })

const speakerSection = () =>
  tableSection({
    id: 'speakers',
    title: 'Speakers',
    noun: 'speaker',
    columns: SPEAKER_COLUMNS,
    keyOf: ({ address }) => address,
    list: ({ speaker }) => speaker?.speakers,
    count: ({ speaker }) => {
      const { heard = 0, total = 0 } = speaker?.speakers ?? {}
      if (total === 0) return undefined
      const mood = heard === total ? 'well' : 'warn'
      return { word: 'heard', number: `${amount(heard)} of ${count(total, 'speaker')}`, mood }
    },
    none: '',
  })

/** Red is for what the headline shows in red. @param {StatusChange} change */
function shapeOf({ topic, tone }) {
  if (tone === 'good') return 'well'
  if (tone === 'plain') return 'plain'
  return topic === 'session' || topic === 'trouble' ? 'bad' : 'warn'
}

/** @returns {Section} */
function changeSection() {
  const list = h('ol', { class: 'changes' })
  const empty = h('p', { class: 'empty' }, 'No change matches the search.')
  const { element, note } = frame('changes', 'Last changes', list, empty)
  note.textContent = ZONE
  /** @type {Map<string, HTMLElement>} */
  let known = new Map()
  return {
    id: 'changes',
    element,
    count: () => undefined,
    isShown: () => true,
    update: ({ changes }) => {
      const seen = new Map()
      const keyed = changes.map((change) => {
        const text = JSON.stringify(change)
        const nth = (seen.get(text) ?? 0) + 1
        seen.set(text, nth)
        return /** @type {const} */ ([`${text}${nth}`, change])
      })
      known = new Map(keyed.map(([key, change]) => [key, known.get(key) ?? changeItem(change)]))
      place(list, [...known.values()])
      empty.hidden = changes.length > 0
    },
  }
}

/** @param {StatusChange} change */
function changeItem(change) {
  const { at, subject, text } = change
  return h('li', {}, time(at), icon(shapeOf(change)), h('p', {}, h('b', {}, subject), ` ${text}`))
}

export const makeSections = () => [
  troubleSection(),
  unreachedSection(),
  trafficSection(),
  problemSection(),
  warningSection(),
  sessionSection(),
  announcedSection(),
  speakerSection(),
  poolSection(),
  nodeSection(),
  addressSection(),
  changeSection(),
]

/** @param {StatusReport} report @param {string} id */
export function belongsTo({ speaker, controller }, id) {
  if (id === 'sessions' || id === 'announced') return speaker !== undefined
  if (id === 'pools' || id === 'addresses') return controller?.isLeading === true
  return true
}
