// Pure. Compares the routers and neighbors that raw text names with those of the other objects. `resolve.ts` leaves this to
// FRR, which rejects such a text on the node: the mistake may be in another object, or end when one more is created.
import { matchesAny, type Selector } from '../../api/fields/selector.ts'
import { parseAddress } from '../../net/address.ts'
import { type ConfigObjects, isInNamespace, labelled, nodeSelectorsOf } from '../objects.ts'
import { imaginedNodes } from '../peers.ts'
import type { Problem } from '../problem.ts'
import {
  type LineFault,
  type LineWords,
  mayBeginWith,
  ownFrrConfigurations,
  problemsOfLines,
  splitLines,
  writtenTexts,
} from './texts.ts'

/** The routers and neighbors that one object gives its nodes. */
interface Declared {
  readonly nodeSelectors: readonly Selector[]
  readonly routers: readonly { readonly asn: number; readonly vrf?: string | undefined }[]
  readonly addresses: readonly (string | undefined)[]
}

/** For each node of a text, the objects there. */
type OnNodes = readonly (readonly Declared[])[]

/** A problem when no node can run the line, and a warning when only some can. */
export function problemsOfReferences(objects: ConfigObjects): Problem[] {
  const texts = writtenTexts(objects).map((text) => ({ ...text, lines: splitLines(text.text) }))
  // The last accepted version of such an object may have what the text names.
  const hasUnknown = objects.rejected?.some(
    ({ kind }) => kind === 'BGPPeer' || kind === 'FRRConfiguration',
  )
  const differsByNode = objects.BGPPeer?.some(({ spec }) => spec.fromNode)
  if (texts.length === 0 || hasUnknown || differsByNode) return []
  const peers = (objects.BGPPeer ?? []).filter((peer) => isInNamespace(peer, objects.namespace))
  const parts = ownFrrConfigurations(objects)
  const all: Declared[] = [
    ...peers.map(({ spec: { nodeSelectors, myASN, vrf, peerAddress } }) => ({
      nodeSelectors,
      routers: [{ asn: myASN, vrf }],
      addresses: [peerAddress?.text],
    })),
    ...parts.map((part) => ({
      nodeSelectors: nodeSelectorsOf(part),
      routers: part.spec.bgp.routers,
      addresses: part.spec.bgp.routers.flatMap(({ neighbors }) =>
        neighbors.map(({ address }) => address?.text),
      ),
    })),
    ...texts.map(({ nodeSelectors, lines }) => ({
      nodeSelectors,
      routers: [],
      addresses: lines.filter(({ words }) => declares(words)).map(({ words }) => neighborIn(words)),
    })),
  ]
  const known = (objects.Node ?? []).map(labelled)
  const nodes = (known.length > 0 ? known : imaginedNodes([...peers, ...parts])).map(
    ({ labels }) => ({
      labels,
      declared: all.filter(({ nodeSelectors }) => matchesAny(nodeSelectors, labels)),
    }),
  )
  // A folder with nothing but texts has its peers elsewhere.
  const isAlone = all.every(({ routers }) => routers.length === 0) && !objects.IPAddressPool?.length
  return texts.flatMap(({ ref, nodeSelectors, lines }) => {
    const onNodes = nodes
      .filter(({ labels }) => matchesAny(nodeSelectors, labels))
      .map(({ declared }) => declared)
    const faults = lines.flatMap(({ line, words }): LineFault[] => {
      // Without Nodes, any two selectors may meet.
      const fault =
        otherAs(words, onNodes) ?? unknownNeighbor(words, known.length > 0 ? onNodes : [all])
      return fault ? [{ line, ...fault, ...(isAlone && { severity: 'warning' }) }] : []
    })
    return problemsOfLines(ref, faults)
  })
}

const neighborIn = (words: LineWords): string | undefined =>
  mayBeginWith(words, 'neighbor') ? parseAddress(words[1] ?? '')?.text : undefined

const declares = (words: LineWords): boolean =>
  ['remote-as', 'peer-group'].some((keyword) => mayBeginWith(words.slice(2), keyword))

function unknownNeighbor(words: LineWords, onNodes: OnNodes): Omit<LineFault, 'line'> | undefined {
  const address = neighborIn(words)
  if (address === undefined) return undefined
  const without = onNodes.filter((all) => !all.some(({ addresses }) => addresses.includes(address)))
  if (without.length === 0) return undefined
  const code = 'raw-unknown-neighbor'
  if (without.length < onNodes.length) {
    const message = `some nodes have no neighbor ${address}, and reject the whole text; move the line to a FRRConfiguration with a nodeSelector`
    return { code, message, severity: 'warning' }
  }
  const message = `no BGPPeer, FRRConfiguration or "neighbor ${address} remote-as" gives the nodes of this text that neighbor, so FRR rejects the text; add the neighbor, or remove the line`
  return { code, message }
}

function otherAs(words: LineWords, onNodes: OnNodes): Omit<LineFault, 'line'> | undefined {
  const [, , number = '', scope = 'vrf', name] = words
  const asn = /^(?:(\d+)\.)?(\d+)$/.exec(number)
  if (!asn || !mayBeginWith(words, 'router', 'bgp') || !'vrf'.startsWith(scope)) return undefined
  // RFC 5396 writes a number of four bytes with a dot.
  const written = Number(asn[1] ?? 0) * 65_536 + Number(asn[2])
  const vrf = name ?? 'default'
  const routers = onNodes.flat().flatMap(({ routers }) => routers)
  const numbers = new Set(
    routers.filter((router) => (router.vrf || 'default') === vrf).map(({ asn }) => asn),
  )
  const fitsSome = numbers.delete(written)
  if (numbers.size === 0) return undefined
  const others = [...numbers].sort((a, b) => a - b).join(', ')
  const remedy =
    vrf === 'default'
      ? '"router bgp" without a number fits every node that has one router'
      : 'give each number a FRRConfiguration with a nodeSelector'
  const code = 'raw-other-as'
  if (fitsSome) {
    const message = `some nodes have AS ${others} in this VRF, and reject the whole text; ${remedy}`
    return { code, message, severity: 'warning' }
  }
  const message = `the nodes of this text have AS ${others} in this VRF, not ${number}, so FRR rejects the text; write their number`
  return { code, message }
}
