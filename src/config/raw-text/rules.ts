// Pure. Lines of raw text that FRR would take, and that no user wants: they cut the node off, are no configuration, or
// give a peer every route. `resolve.ts` applies these rules, so `check`, the webhook and the speaker agree.
// A rule only forbids. Where it cannot tell the word or the context, it assumes the harmful one.
import { parseCidr } from '../../net/prefix.ts'
import type { Peer } from '../config.ts'
import {
  type LineFault,
  type LineWords,
  mayBeginWith,
  splitLines,
  splitWords,
  type TextLine,
} from './texts.ts'

/** `outboundMaps` are the names of the route-maps that Ferrule writes for its neighbors. No message repeats a line, which may have a password. */
export function faultsOfText(text: string, outboundMaps: ReadonlySet<string>): LineFault[] {
  const lines = splitLines(text)
  const commands = text.split('\n').flatMap((written, at) => {
    const message = whyNoConfiguration(written)
    return message ? [{ line: at + 1, code: 'raw-no-configuration', message }] : []
  })
  return [...commands, ...cuttingLines(lines), ...openEntries(lines, outboundMaps)]
}

/** FRR takes the rest of a longer line for a line of its own. */
const LINE_BYTES_MAX = 4_094

/** vtysh runs some of these itself, even when it only checks a file. After one `exit` too many, vtysh 8.4 runs all of them. */
const COMMANDS = [
  ...['do', 'output', 'find', 'list', 'copy', 'write', 'show', 'clear', 'configure', 'terminal'],
  ...['ping', 'traceroute', 'mtrace', 'ssh', 'telnet', 'start-shell', 'watchfrr', 'mgmt'],
  ...['XFRR_start_configuration', 'XFRR_end_configuration'],
]

export function whyNoConfiguration(line: string): string | undefined {
  if (Buffer.byteLength(line) > LINE_BYTES_MAX) {
    return `the line is longer than the ${LINE_BYTES_MAX} bytes that FRR reads; divide it`
  }
  if (/\0|\r./s.test(line.trimEnd())) return 'the line has a NUL or a carriage return; remove it'
  const words = splitWords(line)
  const command = COMMANDS.find((command) => mayBeginWith(words, command))
  if (command === undefined) return undefined
  return `"${command}" is a command, not a setting; remove the line, or write its first word in full`
}

const FAMILIES = ['ip', 'ipv6']

const REMOVALS: readonly (readonly [keywords: string[], message: string])[] = [
  ...FAMILIES.flatMap((ip): [string[], string][] => [
    [[ip, 'forwarding'], 'the node would stop forwarding traffic, also that of its Pods'],
    [[ip, 'address'], 'the node would lose an address'],
  ]),
  [['router', 'bgp'], 'the router would end with all its sessions'],
]

function* cuttingLines(lines: readonly TextLine[]): Generator<LineFault> {
  // Each is true only when it is certain.
  let [isInBfd, isInVrf] = [false, false]
  for (const { line, words } of lines) {
    const message = whyCutting(words, { isInBfd, isInVrf })
    if (message) yield { line, code: 'raw-cuts-node-off', message }
    isInBfd = words.join(' ') === 'bfd' || (isInBfd && !mayBeginWith(words, 'interface'))
    isInVrf = (words.length === 2 && namesVrf(words)) || (isInVrf && IN_VRF.test(words.join(' ')))
  }
}

/** FRR leaves a VRF for any line that the VRF does not know. */
const IN_VRF = /^(?:no )?(?:vni|router-id|(?:ip|ipv6) (?:route|nht|protocol|router-id)) /

const namesVrf = ([word, name]: LineWords): boolean => word === 'vrf' && name !== 'default'

function whyCutting(
  words: LineWords,
  { isInBfd, isInVrf }: { readonly isInBfd: boolean; readonly isInVrf: boolean },
): string | undefined {
  if (words.length === 1 && mayBeginWith(words, 'shutdown') && !isInBfd) {
    return 'an interface of the node would go down, and stay down without this text; remove the line. To end a session, write "neighbor ADDRESS shutdown"'
  }
  if (!isInVrf && dropsAllTraffic(words)) {
    return 'the node would drop all traffic that has no longer route; name a longer prefix, a "table" or a "vrf"'
  }
  const [, effect] = REMOVALS.find(([keywords]) => mayBeginWith(words, 'no', ...keywords)) ?? []
  return effect && `${effect}; remove the line`
}

/** The default route or one of its halves, in the main table, without a next hop. */
function dropsAllTraffic(words: LineWords): boolean {
  if (!FAMILIES.some((ip) => mayBeginWith(words, ip, 'route'))) return false
  const [, , destination = '', ...rest] = words
  const length = parseCidr(destination)?.length
  const isWide = length === undefined ? /^(?:0|128)\.0\.0\.0$/.test(rest[0] ?? '') : length <= 1
  const isDropped = rest.some((word) =>
    ['blackhole', 'reject', 'null0'].some((keyword) => keyword.startsWith(word.toLowerCase())),
  )
  const isElsewhere = rest.some(
    (word, at) => namesVrf(rest.slice(at, at + 2)) || (word === 'table' && rest[at + 1] !== '254'),
  )
  return isWide && isDropped && !isElsewhere
}

/** MetalLB has the same name. */
export const outboundMapOf = ({ peerAddress, interface: link, vrf }: Peer): string =>
  `${peerAddress?.text ?? link}${vrf ? `-${vrf}` : ''}-out`

/** The number of the entry that ends each outbound route-map, and denies all other routes. */
const LAST_ENTRY = 65_000

/**
 * MetalLB numbers its entries 1, 2, 3, so lines under such a number join an entry that has a `match`. Ferrule's classes avoid
 * the numbers in raw text, so the same lines make a new entry, which permits routes that are meant for other peers.
 */
function* openEntries(
  lines: readonly TextLine[],
  outboundMaps: ReadonlySet<string>,
): Generator<LineFault> {
  const entries = new Map<string, { line: number; map: string; body: LineWords[] }>()
  let body: LineWords[] = []
  for (const { line, words } of lines) {
    const [, map = '', action = '', number] = words
    if (words.length !== 4 || !mayBeginWith(words, 'route-map')) {
      body.push(words)
      continue
    }
    const key = `${map} ${Number(number)}`
    // FRR starts the entry again when its action changes.
    if (!'permit'.startsWith(action)) entries.delete(key)
    else if (outboundMaps.has(map) && !entries.has(key) && Number(number) <= LAST_ENTRY) {
      entries.set(key, { line, map, body: [] })
    }
    body = entries.get(key)?.body ?? []
  }
  for (const [key, { line, map, body }] of entries) {
    const isLast = key.endsWith(` ${LAST_ENTRY}`)
    if (keeps(body, choosesRoutes, ['match'])) continue
    if (!isLast && keeps(body, goesOn, ['on-match', 'continue'])) continue
    const message = `this entry of ${map} would send the peer every route, also those for other peers, because it joins none of Ferrule's entries; add "on-match next" to an entry below 10 to change the routes that the peer gets anyway, or "match ip address prefix-list NAME" to choose routes`
    yield { line, code: 'raw-permits-all-routes', message }
  }
}

/** Whether the entry has such a line, and no later line may take it back. */
function keeps(
  body: readonly LineWords[],
  isWanted: (words: LineWords) => boolean,
  keywords: readonly string[],
): boolean {
  const negates = (words: LineWords) => keywords.some((word) => mayBeginWith(words, 'no', word))
  return body.slice(body.findLastIndex(negates) + 1).some(isWanted)
}

/** FRR permits the route when it finds no entry to go on with. */
function goesOn(words: LineWords): boolean {
  if (mayBeginWith(words, 'on-match', 'next')) return true
  const jumps = mayBeginWith(words, 'on-match', 'goto') || mayBeginWith(words, 'continue')
  return jumps && Number(words.at(-1)) <= LAST_ENTRY
}

/** The routes of all Services agree in everything else, such as metric, origin and AS path. */
const CHOOSING = [
  ...['tag', 'community', 'large-community', 'extcommunity', 'alias', 'evpn', 'mac'],
  ...['source-vrf', 'source-protocol', 'peer', 'src-peer', 'interface'],
]

function choosesRoutes(words: LineWords): boolean {
  if (FAMILIES.some((ip) => mayBeginWith(words, 'match', ip, 'address'))) {
    // bgpd does not know this match, and has the entry without it.
    return !(words.length === 5 && words[3]!.startsWith('prefix-le'))
  }
  const isOfServices =
    mayBeginWith(words, 'match', 'source-protocol', 'bgp') ||
    mayBeginWith(words, 'match', 'peer', 'local')
  return !isOfServices && CHOOSING.some((word) => mayBeginWith(words, 'match', word))
}
