// Finds configurations in the production guide by their heading, so that tests run exactly what
// readers copy.

import { read } from '../repository/source.ts'
import { parsePage } from './page.ts'

const PAGE = 'docs/production.md'
const { blocks } = parsePage(PAGE, read(PAGE))

/** The only block of this language under the heading. */
export function guideBlock(section: string, lang: string): string {
  const found = blocks.filter((block) => block.section === section && block.lang === lang)
  const [block] = found
  if (!block || found.length > 1) {
    throw new Error(`${PAGE}: ${found.length} blocks of ${lang} under "${section}"`)
  }
  return `${block.text}\n`
}

/**
 * A BIRD configuration in which `parts` replace the sections with the same first line, such as
 * `protocol bfd`.
 */
export function replaceParts(config: string, parts: string): string {
  const replaced = new Set<string>()
  const result = config.replaceAll(TOP_LEVEL, (part) => {
    const other = [...parts.matchAll(TOP_LEVEL)].find(([one]) => headOf(one) === headOf(part))
    if (other) replaced.add(headOf(part))
    return other?.[0] ?? part
  })
  const missed = [...parts.matchAll(TOP_LEVEL)].filter(([one]) => !replaced.has(headOf(one)))
  if (missed.length > 0)
    throw new Error(`the configuration has no section for: ${missed.map(([one]) => one)}`)
  return result
}

/** A section: from a word in the first column to the closing brace in the first column. */
const TOP_LEVEL = /^[a-z][^\n]*\{\n(?:.*\n)*?\}$/gm
const headOf = (part: string): string => part.split('\n')[0] ?? ''
