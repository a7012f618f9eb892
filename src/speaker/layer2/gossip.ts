// The speaker's membership in the gossip ring, from its flags. Opens the sockets, finds the other speakers, and
// leaves as soon as the speaker is told to stop, so that other nodes take over while this one still answers.
import type { Client } from '../../kube/client/client.ts'
import { watchPods } from '../../kube/watch/collection.ts'
import {
  type GossipSecrets,
  readGossipSecrets,
  watchGossipSecrets,
} from '../../membership/key-files.ts'
import { type Members, type MembersOptions, openMembers } from '../../membership/members.ts'
import { readGossipSettings } from '../../membership/settings.ts'
import { parseAddress } from '../../net/address.ts'
import {
  booleanFlag,
  choiceFlag,
  type Flag,
  type FlagValues,
  portFlag,
  textFlag,
  UsageError,
} from '../../program/flags.ts'
import type { Log } from '../../program/log.ts'
import { NO_MEMBER_FACTS } from '../../reconciler/speaker/election/l2-world.ts'
import type { SpeakerContact } from '../../report/speaker-contacts.ts'
import { type Candidacy, RingView } from './ring-view.ts'

/** MetalLB's flags have MetalLB's names and environment variables. */
export const gossipFlags = {
  mlBindaddr: textFlag(
    'Address of this node for the gossip (memberlist), through which speakers learn which nodes are alive, and take over from a dead one. The gossip needs this flag, and --ml-labels or --ml-join. Without gossip, layer 2 assumes that every node is alive unless it is out of service, so a speaker must run on every node.',
    '',
    { env: 'METALLB_ML_BIND_ADDR', value: 'ADDRESS' },
  ),
  mlBindport: portFlag('Port for gossip, TCP and UDP. It is the same on every node.', 7946, {
    env: 'METALLB_ML_BIND_PORT',
  }),
  mlLabels: textFlag(
    "Label selector by which the speaker finds the Pods of the others, to gossip with them. Separate several selectors by semicolons, for example Ferrule's and that of a MetalLB that you are replacing.",
    '',
    { env: 'METALLB_ML_LABELS', value: 'SELECTOR' },
  ),
  mlJoin: addressesFlag(
    'Addresses of other speakers to gossip with, separated by commas, for speakers outside Kubernetes. One running speaker is enough, because it knows the others.',
  ),
  mlSecretKeyPath: textFlag(
    'Folder with the file secretkey, the memberlist key. All speakers need the same key; ferrule rotate-key changes it while they run. Without this flag the gossip is not encrypted.',
    '',
    { env: 'METALLB_ML_SECRET_KEY_PATH', value: 'DIR' },
  ),
  mlKeyBytes: choiceFlag(
    'How many bytes of the memberlist key to use. Choose 16 only beside speakers of MetalLB v0.13.',
    ['32', '16'],
    '32',
  ),
  mlWanConfig: booleanFlag('Use longer gossip timeouts, for nodes that are far apart.'),
  mlFastDetection: booleanFlag(
    "Detect a dead node fast, usually within a second. If false, speakers detect it as MetalLB's do, which takes several seconds. Fast detection runs only while traffic depends on it: while a Service uses layer 2, and with --handover. It adapts to a network that loses packets; use false if healthy nodes still drop out of the gossip.",
    true,
  ),
  mlConfigFile: textFlag(
    'File with all settings of the gossip, as in the ConfigMap metallb-memberlist-config (docs/layer-2.md has the format). The speaker reads it at its start. Without the file, the speaker uses the other flags.',
    '/etc/metallb/memberlist/config.json',
    { value: 'FILE' },
  ),
}

/** Keeps the addresses as the user wrote them. */
function addressesFlag(about: string): Flag<readonly string[]> {
  const parse = (written: string) => {
    const value = written
      .split(',')
      .map((text) => text.trim())
      .filter((text) => text !== '')
    const wrong = value.find((text) => !parseAddress(text))
    return wrong === undefined
      ? { value }
      : { rejection: `names "${wrong}", which is not an IP address` }
  }
  return { about, value: 'ADDRESSES', fallback: [], env: [], parse }
}

export interface GossipOptions {
  readonly flags: FlagValues<typeof gossipFlags> & {
    readonly namespace: string
    readonly once: boolean
  }
  readonly node: string
  /** This speaker sends it to all others, see `ownershipMetadata`. */
  readonly metadata?: string
  /** The reason why this node cannot answer on layer 2, if so. */
  readonly whyNoLayer2?: string | undefined
  /** Undefined when the objects come from a folder, which has no Pods. */
  readonly client?: Client | undefined
  readonly log: Log
  /** Aborted when the speaker is told to stop. */
  readonly signal: AbortSignal
}

/** The gossip ring as the speaker, its metrics and `--l2-ownership` see it. */
export interface Gossip
  extends Pick<Members, 'isCutOff' | 'isDead' | 'list' | 'counters' | 'hurry' | 'setOwner'>,
    Pick<RingView, 'facts' | 'knowledge' | 'offers' | 'setOffer'>,
    AsyncDisposable {
  /** False if this machine can never answer on layer 2. Then `stand` does nothing. */
  readonly isEligible: boolean
  /**
   * Takes part in the elections of layer 2, or changes what this node can answer for. Undefined: leaves them. Before
   * the first call, the others do not know this speaker.
   */
  joinElection(candidacy: Candidacy | undefined): void
  /** Names of living nodes, this one included. Empty while this one does not stand. The same set until it changes. */
  alive(): ReadonlySet<string>
  /** All speakers that this one hears or should hear. The same list until it changes. */
  speakers(): readonly SpeakerContact[]
  /** True when all living speakers choose owners by the same rule as this one. */
  isUnanimous(): boolean
  /**
   * - `change`: another set of nodes is alive, or `isCutOff` changed.
   * - `regained`: this node was cut off from most others, and reaches them again.
   * - `revived`: other speakers took this node for dead, or it was cut off from them. They may have claimed its addresses.
   */
  on(event: 'change' | 'regained' | 'revived', listener: () => void): unknown
}

const NO_MEMBERS: ReadonlySet<string> = new Set()

/** For a node that cannot answer on layer 2. It takes no node for alive, so it never answers. */
const NO_MEMBER: Gossip = {
  isEligible: false,
  joinElection: () => {},
  facts: () => NO_MEMBER_FACTS,
  knowledge: () => new Map(),
  offers: () => undefined,
  setOffer: () => {},
  alive: () => NO_MEMBERS,
  speakers: () => [],
  list: () => [],
  counters: () => NO_COUNTERS,
  hurry: () => {},
  isCutOff: () => false,
  isDead: () => false,
  setOwner: () => {},
  isUnanimous: () => false,
  on: () => {},
  [Symbol.asyncDispose]: async () => {},
}
const NO_COUNTERS: ReturnType<Members['counters']> = {
  health: 0,
  lines: 0,
  packetsIn: 0,
  packetsOut: 0,
  streamsIn: 0,
  dropped: {},
  happened: {},
}

/** Undefined when the flags ask for no gossip. */
export async function openGossip(options: GossipOptions): Promise<Gossip | undefined> {
  const { flags, client, signal, metadata = '' } = options
  const log = options.log.child({ op: 'gossip' })
  // With `--once` the real speaker of this node may be running. A second member would take its place.
  if (flags.once) return undefined
  const selectors = client ? selectorsIn(flags.mlLabels) : []
  if (!asksForGossip(flags, client !== undefined)) {
    log.info('no gossip: layer 2 assumes that every node is alive')
    return undefined
  }
  if (options.whyNoLayer2 !== undefined) {
    // The other speakers would elect this node if it were a member, and no node would answer.
    const sentence = 'not joining the gossip, so that other nodes are elected on layer 2'
    log.warn({ why: options.whyNoLayer2 }, sentence)
    return NO_MEMBER
  }
  await using stack = new AsyncDisposableStack()
  const secrets = await readGossipSecrets(flags.mlSecretKeyPath)
  const members = stack.use(await openMembers(await memberOptions(options, secrets, log)))
  if (secrets.current.length > 0) {
    const onLook = (all: readonly Uint8Array[]) => members.setSecrets(all)
    stack.use(watchGossipSecrets({ dir: flags.mlSecretKeyPath, first: secrets, log, onLook }))
  }
  const view = stack.use(new RingView(members, { metadata }))
  // Runs before the two above are disposed, so that the others hear of it whatever ends the speaker.
  stack.defer(() => view.leave())
  signal.addEventListener('abort', () => void view.leave(), { once: true })
  const meet = (addresses: readonly string[]) => view.meet(union([flags.mlJoin, addresses]))
  if (client) stack.use(watchSpeakers({ client, ...flags, selectors, log }, meet))
  else meet([])
  const where = { address: flags.mlBindaddr, port: flags.mlBindport }
  log.info(where, 'ready for the gossip, joining as soon as this node can answer on layer 2')
  const open = stack.move()
  return {
    isEligible: true,
    joinElection: (candidacy) => view.joinElection(candidacy),
    alive: () => view.alive(),
    speakers: () => view.speakers(),
    facts: () => view.facts(),
    knowledge: () => view.knowledge(),
    offers: () => view.offers(),
    setOffer: (offer) => view.setOffer(offer),
    isUnanimous: () => view.isUnanimous(),
    on: (event, listener) => view.on(event, listener),
    hurry: () => members.hurry(),
    isCutOff: () => members.isCutOff(),
    isDead: (name) => members.isDead(name),
    setOwner: (isOwner) => members.setOwner(isOwner),
    list: () => members.list(),
    counters: () => members.counters(),
    [Symbol.asyncDispose]: () => open.disposeAsync(),
  }
}

/** Gossip needs an own address and a way to find the other speakers. */
export function asksForGossip(flags: FlagValues<typeof gossipFlags>, isCluster: boolean): boolean {
  const selectors = isCluster ? selectorsIn(flags.mlLabels) : []
  return flags.mlBindaddr !== '' && selectors.length + flags.mlJoin.length > 0
}

/** Drops duplicates: `watchSpeakers` waits for an answer to each selector, and counts answers by selector. */
function selectorsIn(labels: string): string[] {
  const written = labels.split(';').map((label) => label.trim())
  return [...new Set(written)].filter((label) => label !== '')
}

const union = (lists: readonly (readonly string[])[]): string[] => [...new Set(lists.flat())].sort()

async function memberOptions(
  { flags, node, metadata = '' }: GossipOptions,
  { current: secret }: GossipSecrets,
  log: Log,
): Promise<MembersOptions> {
  if (flags.mlBindport === 0) {
    throw new UsageError('--ml-bindport: the other speakers need a fixed port, not 0')
  }
  if (secret.length === 0) {
    log.warn('the gossip is not encrypted: anyone who reaches its port can declare nodes dead')
  }
  return {
    name: node,
    bindAddress: flags.mlBindaddr,
    port: flags.mlBindport,
    meta: metadata === '' ? undefined : Buffer.from(metadata),
    secret,
    keyBytes: flags.mlKeyBytes === '16' ? 16 : 32,
    fastDetector: flags.mlFastDetection,
    settings: await readGossipSettings(flags.mlConfigFile, flags.mlWanConfig ? 'WAN' : 'LAN'),
    entersLater: true,
    log,
  }
}

interface WatchSpeakersOptions {
  readonly client: Client
  readonly namespace: string
  readonly selectors: readonly string[]
  readonly log: Log
}

/** Waits until every selector has an answer: speakers that are missing from the first list would count as dead. */
function watchSpeakers(
  { client, namespace, selectors, log }: WatchSpeakersOptions,
  onChange: (addresses: readonly string[]) => void,
): AsyncDisposable {
  const stop = new AbortController()
  const found = new Map<string, readonly string[]>()
  const watches = selectors.map((labelSelector) =>
    watchPods({
      client,
      namespace,
      labelSelector,
      signal: stop.signal,
      onChange: (addresses) => {
        found.set(labelSelector, addresses)
        if (found.size === selectors.length) onChange(union([...found.values()]))
      },
      onRejected: (error) => {
        log.error({ error, selector: labelSelector }, 'cannot find the Pods of the other speakers')
      },
    }),
  )
  if (selectors.length === 0) onChange([])
  return {
    [Symbol.asyncDispose]: async () => {
      stop.abort()
      await Promise.all(watches)
    },
  }
}
