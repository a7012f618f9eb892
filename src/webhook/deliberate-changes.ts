// Pure. The webhook's sentences about a change of several objects. It sees one write at a time, so only an annotation can tell
// the first write of such a change from a mistake.
import { CHANGE, isPending, PENDING, unknownAnnotations } from '../api/annotations.ts'
import type { Labels } from '../api/fields/selector.ts'
import { IN_FORCE } from '../config/acceptance.ts'
import type { ConfigObjects } from '../config/objects.ts'
import type { Problem } from '../config/problem.ts'
import { meantAnnotation, printUnknownAnnotation } from '../config/unknown-annotation.ts'
import { someNames } from '../program/words.ts'
import { type OwnObject, ownObjectsOf, type WriteProblems } from './write-problems.ts'

export const TO_CHANGE_SEVERAL = `to change several objects together, give the annotation ${CHANGE} a new value in the same write, or first annotate the other object with ${CHANGE}=${PENDING}`

export const TO_DELETE_USED = `change or delete these peers first, or annotate the profile with ${CHANGE}=${PENDING}`

const TO_MOVE =
  'to move addresses to this pool, remove them from their present pool first, in the same apply: Services keep them for the grace period only'

/** Takes the conflicts with other objects. An overlap within one pool is an error of the pool itself. */
export const adviceOnOverlap = (conflicts: readonly Problem[]): string[] =>
  conflicts.some(({ code }) => code === 'overlap') ? [TO_MOVE] : []

const MEANWHILE: Readonly<Record<WriteProblems['inForce'], string>> = {
  lastVersion: IN_FORCE,
  part: 'only its parts without a conflict apply',
  nothing: 'it has no effect',
}

/** Names the object, because kubectl and Helm print a warning without its object. */
const printName = ({ kind, metadata }: OwnObject): string => `${kind} "${metadata.name}"`

export const printWaiting = (object: OwnObject, inForce: WriteProblems['inForce']): string =>
  `${printName(object)} conflicts with other objects; until they change too, ${MEANWHILE[inForce]}`

/** This value lasts, so a forgotten one must not let mistakes pass unnoticed. */
export function pendingIn(objects: ConfigObjects): string[] {
  const pending = ownObjectsOf(objects).filter(({ metadata }) => isPending(metadata.annotations))
  if (pending.length === 0) return []
  return [`after the change, remove ${CHANGE}=${PENDING} from ${someNames(pending.map(printName))}`]
}

export const misspeltChange = (annotations: Labels): string[] =>
  unknownAnnotations(annotations)
    .filter((key) => meantAnnotation(key) === CHANGE)
    .map(printUnknownAnnotation)
