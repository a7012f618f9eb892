// Finds out whether this node alone has lost the API server. Then its objects grow old, and it must rank last. Nodes notice a
// common outage, and its end, up to half a minute apart, and that must move nothing. So silence of the others is no evidence:
//
//   this node says `lost` ─▶ others ask the API server, and say `reached` ─▶ this node asks in vain for 5 s, and says `behind`
import type { Client } from '../../kube/client/client.ts'
import { pathOf, RESOURCES } from '../../kube/client/resources.ts'
import type { ObjectSource } from '../../kube/source.ts'
import type { Log } from '../../program/log.ts'
import type { ApiWord, MemberKnowledge } from './ring-metadata.ts'

export interface ApiEdge {
  /** The watches fail. */
  isLost(): boolean
  /** Asks now. */
  answers(): Promise<boolean>
}

const ANSWER_MS = 2_000
/** A witness that loses the API server, too, says so in less time. */
const BEHIND_AFTER_MS = 5_000
/** More witnesses would only add load to an API server that has just returned. */
const WITNESSES_MAX = 3

export function openApiEdge(client: Client, source: ObjectSource, log: Log): ApiEdge {
  const request = { path: pathOf(RESOURCES.Service, {}), query: { limit: 1 }, timeoutMs: ANSWER_MS }
  const isRejected = (plural: string) =>
    source.problems().some(({ kind, name }) => kind === 'API' && name === plural)
  return {
    isLost: () =>
      [RESOURCES.Service, RESOURCES.EndpointSlice].some(
        ({ kind, plural }) => source.outage?.(kind) !== undefined || isRejected(plural),
      ),
    answers: () =>
      client.request(request).then(
        () => true,
        (error: unknown) => {
          log.debug({ op: 'l2', error }, 'the API server does not answer this node')
          return false
        },
      ),
  }
}

export class ApiStanding {
  /** For this node's metadata. */
  word: ApiWord | undefined
  readonly #api: ApiEdge
  #isAsking = false
  /** Since then another member reaches the API server, and this one does not. */
  #failsSince: number | undefined

  constructor(api: ApiEdge) {
    this.#api = api
  }

  /** Call it every second. `members` are sorted by name. */
  async update(node: string, members: MemberKnowledge): Promise<void> {
    const isLost = this.#api.isLost()
    const isSaid = (word: ApiWord) =>
      members.entries().some(([name, { api }]) => name !== node && api === word)
    if (isLost !== lacksApiServer(this.word)) this.word = isLost ? 'lost' : undefined
    const mustAsk = isLost
      ? this.word === 'lost' && isSaid('reached')
      : isSaid('lost') && isWitness(node, members)
    if (!mustAsk || !isLost) this.#failsSince = undefined
    if (!mustAsk && !isLost) this.word = undefined
    if (!mustAsk || this.#isAsking) return
    this.#isAsking = true
    if (isLost) this.#failsSince ??= performance.now()
    const answers = await this.#api.answers()
    this.#isAsking = false
    if (answers) this.#failsSince = undefined
    if (!lacksApiServer(this.word)) this.word = answers ? 'reached' : undefined
    else if (performance.now() >= (this.#failsSince ?? Infinity) + BEHIND_AFTER_MS)
      this.word = 'behind'
  }
}

export const lacksApiServer = (word: ApiWord | undefined): boolean =>
  word === 'lost' || word === 'behind'

const isWitness = (node: string, members: MemberKnowledge): boolean =>
  members
    .entries()
    .filter(([, { api, isMetallb }]) => !lacksApiServer(api) && !isMetallb)
    .take(WITNESSES_MAX)
    .some(([name]) => name === node)
