// Pure. Keeps the names of stored objects from strangers. The API server has no client certificate, so any Pod can send a review,
// and the rejection of a forged pool would tell it the names of the other pools.
import { type ConfigObjects, OWN_KINDS } from '../config/objects.ts'
import type { AdmissionReview } from './review.ts'
import { ownObjectsOf } from './write-problems.ts'

/** Above the number of writes that the watch may lag behind. */
const CLAIMS_MAX = 256
const UID_LENGTH = 36

/**
 * Tells the addresses of the API servers from all others. The API server chooses an object's UID, and only a client that may read
 * the object learns it. So a sender is known once a stored object has the UID of one of its reviews. For a new object,
 * that is the case only after the write.
 */
export class KnownSenders {
  readonly #known = new Set<string>()
  #claims: { readonly address: string; readonly uid: string }[] = []

  note(address: string, uid: string | undefined): void {
    if (uid === undefined || uid.length > UID_LENGTH || this.#known.has(address)) return
    this.#claims = [...this.#claims, { address, uid }].slice(-CLAIMS_MAX)
  }

  has(address: string, objects: ConfigObjects): boolean {
    if (this.#known.has(address)) return true
    const stored = new Set(ownObjectsOf(objects).map(({ metadata }) => metadata.uid))
    const isKnown = this.#claims.some((claim) => claim.address === address && stored.has(claim.uid))
    if (isKnown) this.#known.add(address)
    return isKnown
  }
}

const WORD = /\w(?:[\w.-]*\w)?/g

const TO_SEE_NAMES =
  'Ferrule cannot tell who asks, and hides the names of other objects; ferrule apply --dry-run -f FILE shows them'

/** `request` is the sender's own text. Its names stay, and so do ranges and numbers, by which an administrator finds the object. */
export function withoutStoredNames(
  review: AdmissionReview,
  { request, objects }: { readonly request: string; readonly objects: ConfigObjects },
): AdmissionReview {
  const written = new Set(request.match(WORD))
  const nodes = new Set(objects.Node?.map(({ metadata }) => metadata.name))
  const names = storedNamesIn(objects)
  let hasHidden = false
  const hide = (text: string) =>
    text.replaceAll(WORD, (word, at: number) => {
      // A pool may be called `pool`, so its name counts only in quotation marks, or as the value of a label.
      const isName = nodes.has(word) || (names.has(word) && /["=]/.test(text.charAt(at - 1)))
      // A long warning may end within a name.
      const isCut = text.endsWith('…') && at + word.length >= text.length - 2
      if (written.has(word) || !(isName || isCut)) return word
      hasHidden ||= isName
      return '***'
    })
  const { status, warnings } = review.response
  const response = {
    ...review.response,
    ...(status && { status: { ...status, message: hide(status.message) } }),
    ...(warnings && { warnings: warnings.map(hide) }),
  }
  if (hasHidden) response.warnings = [...(response.warnings ?? []), TO_SEE_NAMES]
  return { ...review, response }
}

function storedNamesIn(objects: ConfigObjects): Set<string> {
  const kinds = [...OWN_KINDS, 'Secret', 'Namespace'] as const
  const names = kinds.flatMap((kind) => objects[kind]?.map(({ metadata }) => metadata.name) ?? [])
  const aliases = objects.Community?.flatMap(({ spec }) => spec.communities.map(({ name }) => name))
  return new Set([...names, ...(aliases ?? [])].flatMap((name) => name.match(WORD) ?? []))
}
