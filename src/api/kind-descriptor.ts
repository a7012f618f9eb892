// Pure. The facts that Ferrule needs about a kind. `kinds.ts` has one descriptor for each kind.
import type * as z from 'zod'

/** A process with a service account of its own. */
export type KindUser = 'controller' | 'speaker' | 'operator'

interface AnyKind {
  readonly kind: string
  /** Ferrule reads and writes this version, and the API server stores it. */
  readonly apiVersion: string
  readonly plural: string
  /** These processes list and watch the kind. They need the permission, and the others must not have it. */
  readonly readers: readonly KindUser[]
  /** `cluster`: the objects have no namespace. `allNamespaces`: Ferrule reads every namespace. Absent: only its own. */
  readonly scope?: 'cluster' | 'allNamespaces'
  /** Only the object with this name has an effect. */
  readonly onlyName?: string
  readonly labelSelector?: string
  readonly fieldSelector?: string
  /** The objects have whole numbers beyond 2^53. */
  readonly hasBigIntegers?: true
  /**
   * A cluster may lack this without a report. A new kind needs `crdAndPermission`, because users may update the images
   * and keep their manifests.
   */
  readonly optional?: 'crd' | 'crdAndPermission'
}

/** A kind of Kubernetes itself. */
interface BuiltInKind extends AnyKind {
  readonly role: 'builtIn'
  /** Parses the whole object, and drops the fields that Ferrule never reads. */
  readonly schema: z.ZodType
}

/** A kind whose objects users write. */
export interface WrittenKind extends AnyKind, KindVersion {
  /**
   * `configuration`: the webhook validates the objects, and `resolveConfig` accepts or rejects each one by itself.
   * `settings`: one object sets options of the installation.
   */
  readonly role: 'configuration' | 'settings'
  readonly isSpecRequired?: true
  /** Messages quote less of such kinds. `must-gather` reads them first, and then removes their passwords everywhere. */
  readonly hasPasswords?: true
  /** A rule for the whole object. */
  readonly check?: (object: { metadata: { name: string } }, ctx: z.core.$RefinementCtx) => void
  /** Newest first. All versions parse to the same values, and `webhook/convert.ts` converts between them. */
  readonly olderVersions?: readonly KindVersion[]
}

export interface KindVersion {
  readonly apiVersion: string
  readonly spec: z.ZodType
  /** The warning for users of this version. */
  readonly deprecation?: string
}

/** A kind whose objects Ferrule writes. Its readers watch their own objects, to restore them. */
interface ReportKind extends AnyKind {
  readonly role: 'status'
}

export type KindDescriptor = BuiltInKind | WrittenKind | ReportKind

/** Newest first. */
export const versionsOf = (kind: WrittenKind): readonly KindVersion[] => [
  kind,
  ...(kind.olderVersions ?? []),
]

/** The group of the core kinds is empty. */
export function parseApiVersion(apiVersion: string): { group: string; version: string } {
  const slash = apiVersion.lastIndexOf('/')
  return { group: apiVersion.slice(0, Math.max(0, slash)), version: apiVersion.slice(slash + 1) }
}
