// Pure. FRR's rejections as one more input of the admission: the configuration that a speaker serves over BGP when FRR rejects
// some of the objects in force. Layer 2 and the controller keep the configuration of the world.
import type { Accepted, AcceptedObject } from './acceptance.ts'
import type { Peer } from './config.ts'
import { sameValue } from './incremental/same.ts'
import type { OwnKind } from './objects.ts'
import { type ObjectRef, refKey } from './problem.ts'
import { validPart } from './raw-text/admission.ts'
import { textForFrr } from './raw-text/commands.ts'
import { repairText } from './raw-text/repairs.ts'
import { hasSettings } from './raw-text/texts.ts'
import { type NodeAdmission, readmit } from './resolve.ts'

/** FRR rejected a line of this version of an object. */
export interface RejectedVersion {
  readonly ref: ObjectRef
  /** The field of the spec; empty when the line concerns the whole object. */
  readonly field: string
  /** The objects that FRR got, with that version among them. */
  readonly sent: Accepted
  /** The objects that FRR took last before this rejection. */
  readonly taken?: Accepted | undefined
  /** The text of `bgpextras` in frr.conf. After an upgrade only this file may have a text that FRR takes. */
  readonly storedExtras?: string
  /** The number of the rejected line in a raw text. */
  readonly line?: number | undefined
}

export const RAW_CONFIG = 'raw.rawConfig'

/**
 * Replaces each rejected object by the version that FRR took last. Without such a version, the object loses the rejected field
 * if it is useful without, and is left out otherwise.
 */
export function resolveWithRejections(
  world: NodeAdmission,
  rejections: readonly RejectedVersion[],
): Accepted {
  const byObject = Map.groupBy(rejections, ({ ref }) => refKey(ref))
  const replacements = new Map<string, readonly AnyAccepted[]>()
  let { extras } = world.accepted.config
  for (const [key, own] of byObject) {
    const last = own.at(-1)!
    const isUntried = (version: unknown) =>
      !own.some(({ ref, sent }) => sameValue(draftIn(sent, ref), version))
    if (last.ref.kind === 'ConfigMap') {
      const earlier = [
        last.taken?.config.extras ?? '',
        validPart(textForFrr(last.storedExtras ?? '')),
      ]
      extras = [...earlier, ...repairedTexts(own)].filter(hasSettings).find(isUntried) ?? ''
    } else {
      const untried = replacementsOf(last, own).filter(({ draft }) => isUntried(draft))
      replacements.set(key, untried)
    }
  }
  return readmit(world, replacements, extras)
}

/** The value that the object has in this configuration, with its references resolved. Undefined when it is left out. */
export const draftIn = (accepted: Accepted | undefined, ref: ObjectRef): unknown =>
  ref.kind === 'ConfigMap' ? accepted?.config.extras : entryIn(accepted, ref)?.draft

type AnyAccepted = AcceptedObject<OwnKind>

const entryIn = (accepted: Accepted | undefined, { kind, name }: ObjectRef) =>
  accepted?.objects[kind as OwnKind].get(name)

/** The preferred one first. */
function replacementsOf(
  rejection: RejectedVersion,
  all: readonly RejectedVersion[],
): AnyAccepted[] {
  const { ref, field, sent, taken } = rejection
  if (field === RAW_CONFIG) {
    // The sessions and routes of the object stay as they are now.
    const { object, draft } = sent.objects.FRRConfiguration.get(ref.name)!
    const before = taken?.objects.FRRConfiguration.get(ref.name)?.draft.raw
    const repaired = repairedTexts(all).map((text) => ({ ...draft.raw, text }))
    const useful = [before ?? [], repaired].flat().filter(({ text }) => hasSettings(text))
    const texts = [...useful, { priority: 0, text: '' }]
    return texts.map((raw) => ({ object, draft: { ...draft, raw } }))
  }
  const draft = withoutField(rejection)
  const reduced = draft && { object: entryIn(sent, ref)!.object, draft }
  return [entryIn(taken, ref), reduced].filter((version) => version !== undefined)
}

/** Each rejected line costs one more attempt. */
const REPAIRS_MAX = 100

/** For a raw text without an earlier version that FRR takes. The latest comes first, because it has the earlier repairs. */
function repairedTexts(rejections: readonly RejectedVersion[]): string[] {
  if (rejections.length > REPAIRS_MAX) return []
  return rejections.toReversed().flatMap(({ ref, sent, line }) => {
    const text = textIn(sent, ref)
    return (text && line && repairText(text, line)) || []
  })
}

/** The raw text of `bgpextras` or of a FRRConfiguration. */
export const textIn = (
  { config, objects }: Accepted,
  { kind, name }: ObjectRef,
): string | undefined =>
  kind === 'ConfigMap' ? config.extras : objects.FRRConfiguration.get(name)?.draft.raw.text

/** A session is useful without BFD, and with the router ID that FRR chooses. Other fields decide whom it connects, and how. */
const OPTIONAL_IN_PEER: Readonly<Record<string, keyof Peer>> = {
  bfdProfile: 'bfd',
  routerID: 'routerID',
}

/** An advertisement never loses a field: a route without its communities could reach places that they keep it from. */
function withoutField({ ref, field, sent }: RejectedVersion): AnyAccepted['draft'] | undefined {
  const { BGPPeer, BFDProfile, AddressPool } = sent.objects
  switch (ref.kind) {
    case 'BGPPeer': {
      const { draft } = BGPPeer.get(ref.name)!
      const key = OPTIONAL_IN_PEER[field]
      return key && { ...draft, peer: { ...draft.peer, [key]: undefined } }
    }
    case 'BFDProfile': {
      // Peers may still use a profile that was deleted.
      const draft = BFDProfile.get(ref.name)?.draft
      return draft && { ...draft, [field]: undefined }
    }
    case 'AddressPool': {
      const { draft } = AddressPool.get(ref.name)!
      const ad = `${ref.name}${/\[\d+\]/.exec(field)}`
      return { ...draft, bgp: draft.bgp.filter(({ name }) => name !== ad) }
    }
    default:
      return undefined
  }
}
