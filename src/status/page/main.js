// Starts the page: shows each new report, and sends the search to the server.
import { connect } from './connection.js'
import { h, icon, tick, time } from './element.js'
import { isExplaining, offerExplanations, updateExplanation } from './explanation.js'
import { belongsTo, makeSections } from './sections.js'
import { place } from './table.js'
import { clock, ZONE } from './words.js'

/** @import { Headline, StatusReport } from '../status-report.ts' */

/** @param {string} id */
function at(id) {
  const found = document.getElementById(id)
  if (!found) throw new Error(`the page has no #${id}`)
  return found
}

const search = /** @type {HTMLInputElement} */ (at('query'))
const sections = makeSections()
/** Rows per table. "Show more" takes the next step. */
const STEPS = ['100', '300', '1000']
let rows = 0
let who = 'Ferrule'
let lastHeadline = ''

search.value = new URLSearchParams(location.search).get('q') ?? ''

const query = () => new URLSearchParams({ q: search.value, rows: STEPS[rows] ?? '100' }).toString()

const line = connect(query, {
  onSummary: ({ headline, now }) => {
    showHeadline(headline)
    tick(document, now)
    if (isExplaining()) void updateExplanation()
  },
  onReport: showReport,
  onLive: () => showLine('live', 'live'),
  onStale: (since) => showLine('stale', `stale since ${clock(since)}: no answer, retrying`),
})

/** @param {'live' | 'stale'} state @param {string} text */
function showLine(state, text) {
  document.body.dataset.line = state
  const element = at('line')
  if (element.textContent !== text) element.textContent = text
  if (state === 'stale') document.title = `stale – ${who}`
  else showTitle()
}

/** @param {Headline} headline */
function showHeadline(headline) {
  const text = JSON.stringify(headline)
  if (text === lastHeadline) return
  lastHeadline = text
  const { mood, text: words, since, because } = headline
  at('headline').dataset.mood = mood
  at('mood').replaceChildren(icon(mood))
  at('words').replaceChildren(
    words,
    ...(since === undefined ? [] : [' since ', time(since), ` ${ZONE}`]),
    ...(because === undefined ? [] : [` (${because})`]),
  )
  showTitle()
}

function showTitle() {
  if (lastHeadline === '') return
  const { mood, text } = /** @type {Headline} */ (JSON.parse(lastHeadline))
  const signs = { well: '✓', warn: '▲', bad: '✕', idle: '○' }
  document.title = `${signs[mood]} ${text} – ${who}`
}

/** @param {StatusReport} report */
function showReport(report) {
  if (report.canExplain) offerExplanations()
  who = report.who
  at('who').textContent = who
  // `ferrule ui` has neither.
  at('of-process').hidden = report.cluster !== undefined
  at('facts').textContent = factsIn(report).join(' · ')
  showHeadline(report.headline)
  const shown = sections.filter(
    (section) => belongsTo(report, section.id) && section.isShown(report),
  )
  for (const section of shown) section.update(report)
  place(
    at('report'),
    shown.map(({ element }) => element),
  )
  const counts = sections.flatMap((section) => {
    const count = section.count(report)
    if (!count) return []
    const { word, number, mood } = count
    const href = shown.includes(section) ? `#${section.id}` : undefined
    return [h('a', { href, class: mood }, icon(mood), h('b', {}, number), ` ${word}`)]
  })
  showCounts(counts)
}

/** What people ask for first in a report of a fault. @param {StatusReport} report */
function factsIn({ version, speaker }) {
  const { nodeAddresses = [], asNumbers = [], frrVersion } = speaker ?? {}
  return [
    ...nodeAddresses,
    ...asNumbers.map((number) => `AS ${number}`),
    ...(frrVersion === undefined ? [] : [`FRR ${frrVersion}`]),
    ...(version === undefined ? [] : [`Ferrule ${version}`]),
  ]
}

/** @param {readonly HTMLElement[]} counts */
function showCounts(counts) {
  const nav = at('counts')
  const now = counts.map((count) => count.outerHTML).join('')
  if (nav.innerHTML !== now) nav.replaceChildren(...counts)
}

let typed = 0

search.addEventListener('input', () => {
  clearTimeout(typed)
  typed = window.setTimeout(ask, 120)
})

function ask() {
  const url = new URL(location.href)
  if (search.value === '') url.searchParams.delete('q')
  else url.searchParams.set('q', search.value)
  history.replaceState(null, '', url)
  rows = 0
  void line.ask()
}

/** @param {string} text */
function find(text) {
  search.value = search.value === text ? '' : text
  ask()
}

at('search').addEventListener('submit', (event) => {
  event.preventDefault()
  ask()
})

document.addEventListener('click', ({ target }) => {
  const button = target instanceof Element ? target.closest('button') : null
  const text = button?.dataset.find
  if (text !== undefined) find(text)
  if (button?.dataset.more !== undefined) {
    rows = Math.min(rows + 1, STEPS.length - 1)
    void line.ask()
  }
})

document.addEventListener('keydown', (event) => {
  const { key, target, ctrlKey, metaKey, altKey } = event
  if (isExplaining()) return
  if (key === '/' && target !== search && !ctrlKey && !metaKey && !altKey) {
    event.preventDefault()
    search.focus()
    search.select()
  }
  if (key === 'Escape' && search.value !== '') find(search.value)
})
