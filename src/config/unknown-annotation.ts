// Pure. The warning about an annotation that Ferrule does not know. Events, commands and the webhook have the same sentence.
import { CHANGE, USER_ANNOTATIONS } from '../api/annotations.ts'
import { didYouMean, nearest } from './nearest.ts'

const nameOf = (key: string): string => key.slice(key.indexOf('/') + 1)

/** Compares only the names, because users also mix up the two prefixes. */
export function meantAnnotation(key: string): string | undefined {
  const known = [...Object.keys(USER_ANNOTATIONS), CHANGE]
  const name = nearest(nameOf(key), known.map(nameOf))
  return known.find((some) => nameOf(some) === name)
}

export function printUnknownAnnotation(key: string): string {
  const meant = meantAnnotation(key)
  return `unknown annotation "${key}" has no effect${meant ? didYouMean(meant, [meant]) : ''}`
}
