// Pure. The warning about an annotation of a Service that Ferrule does not know. Events and commands have the same sentence.
import { USER_ANNOTATIONS } from '../api/annotations.ts'
import { didYouMean, nearest } from './nearest.ts'

const nameOf = (key: string): string => key.slice(key.indexOf('/') + 1)

/** Compares only the names, because users also mix up the two prefixes. */
export function printUnknownAnnotation(key: string): string {
  const known = Object.keys(USER_ANNOTATIONS)
  const name = nearest(nameOf(key), known.map(nameOf))
  const meant = known.find((some) => nameOf(some) === name)
  return `unknown annotation "${key}" has no effect${meant ? didYouMean(meant, known) : ''}`
}
