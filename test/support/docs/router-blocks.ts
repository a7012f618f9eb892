// Router configurations in the documentation. Some blocks are complete, and a router can start with them. The
// others are parts, which a test combines with a complete one.

import type { Block, Page } from './page.ts'
import { replaceParts } from './production-guide.ts'

/**
 * Routers that no test can start. Their configurations are compared with those that the tests run.
 */
export const COMPARED: Readonly<Record<string, { page: string; test: string; says: string }>> = {
  cisco: {
    page: 'docs/production.md',
    test: 'test/production-guide.test.ts',
    says: 'cisco',
  },
  vyos: { page: 'docs/production.md', test: 'test/production-guide.test.ts', says: 'vyos' },
}

/** A complete configuration has more than five lines and the statement that every router needs. */
export function isWhole({ lang, text }: Block): boolean {
  const needed = lang === 'bird' ? /^router id /m : /^router bgp /m
  return needed.test(text) && text.split('\n').length > 5
}

/**
 * BIRD cannot read a part on its own. The part is inserted into the complete configuration before
 * it on the page, where it replaces the section with the same first line.
 */
export function wholeBird(page: Page, part: Block): string {
  if (isWhole(part)) return part.text
  const whole = page.blocks.findLast(
    (block) => block.lang === 'bird' && isWhole(block) && block.line < part.line,
  )
  if (!whole)
    throw new Error(`${part.page}:${part.line}: the page has no complete configuration before it`)
  const pieces = part.text.match(/^[a-z][^\n]*\{\n(?:.*\n)*?\}$/gm) ?? []
  return pieces.reduce((text, piece) => {
    const isThere = text.includes(`\n${piece.split('\n')[0]}\n`)
    return isThere ? replaceParts(text, piece) : `${text}\n${piece}\n`
  }, whole.text)
}
