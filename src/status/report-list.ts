// Pure. Parses the search of the status page and cuts its long lists: the rows that match, the most urgent
// first. Builds rows only for what the page shows, such as 100 of 10,000 Services.
import type { ListedRows } from './status-report.ts'

export interface ReportQuery {
  /** In lower case. A row matches if its text contains all of them. */
  readonly terms: readonly string[]
  /** From `is:waiting`: the states of the rows to show, in lists whose rows have a state. Empty: all. */
  readonly states: readonly string[]
  /** Rows per list. */
  readonly limit: number
}

const ROWS_DEFAULT = 100
const ROWS_MAX = 1_000
const SEARCH_LENGTH_MAX = 200

/** Parses `?q=web 192.0.2 is:waiting&rows=300`. Ignores values that make no sense. */
export function parseReportQuery(query: URLSearchParams): ReportQuery {
  const text = (query.get('q') ?? '').slice(0, SEARCH_LENGTH_MAX).toLowerCase()
  const rows = query.get('rows') ?? ''
  const words = text.split(/\s+/).filter((word) => word !== '')
  const isState = (word: string) => word.startsWith(IS)
  return {
    terms: words.filter((word) => !isState(word)),
    states: words.filter(isState).map((word) => word.slice(IS.length)),
    limit: /^[0-9]{1,4}$/.test(rows) ? Math.min(Number(rows), ROWS_MAX) : ROWS_DEFAULT,
  }
}

const IS = 'is:'

export interface ListSource<Item, Row> {
  /** The text to search in. */
  readonly textOf: (item: Item) => string
  readonly rowOf: (item: Item) => Row
  /** Sorts rows by state. Rows of one state keep their order. */
  readonly states?: { readonly order: readonly string[]; readonly of: (item: Item) => string }
}

export function listRows<Item, Row>(
  all: readonly Item[],
  { terms, states: wanted, limit }: ReportQuery,
  { textOf, rowOf, states = NO_STATES }: ListSource<Item, Row>,
): ListedRows<Row> {
  const found = terms.length === 0 ? all : all.filter((item) => matchesTerms(textOf(item), terms))
  const byState = Map.groupBy(found, states.of)
  const isWanted = (state: string) =>
    wanted.length === 0 || states === NO_STATES || wanted.includes(state)
  const matching = states.order.filter(isWanted).flatMap((name) => byState.get(name) ?? [])
  return {
    total: all.length,
    matching: matching.length,
    rows: matching.slice(0, limit).map(rowOf),
  }
}

const NO_STATES = { order: [''], of: () => '' }

export function matchesTerms(text: string, terms: ReportQuery['terms']): boolean {
  const lower = text.toLowerCase()
  return terms.every((term) => lower.includes(term))
}
