// Pure. Fits the name of an object into the value of a label, or into the name of another object. A Node's name may have 253
// characters, and a label 63. A name that fits stays as it is.
import { hash } from 'node:crypto'

const LABEL_MAX = 63
const NAME_MAX = 253
const DIGITS = 12

export const shortLabel = (name: string): string => shortened(name, LABEL_MAX)

export const shortName = (name: string): string => shortened(name, NAME_MAX)

const shortened = (name: string, max: number): string =>
  name.length <= max ? name : nameWithHash(name, name, max)

/** The beginning of `name`, and a hash that differs for each `identity`. */
export function nameWithHash(name: string, identity: string, max = NAME_MAX): string {
  // No part of a name may begin with a dash.
  const beginning = name.slice(0, max - DIGITS - 1).replace(/\.$/, '')
  return `${beginning}-${hash('sha1', identity).slice(0, DIGITS)}`
}
