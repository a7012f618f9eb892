// Pure. Reads from the configuration FRR runs what a restarted speaker must know: the numbers of its route
// classes and the prefixes it announced. FRR keeps them while the speaker is away, so no file has to.
import type { ConfigTree } from './tree.ts'

const CLASS_MAP = /^route-map svc-(\w+) 1$/

/** Class name → tag number. The name is a hash of the class's content, so nothing else has to be read. */
export function observeClasses(tree: ConfigTree): Map<string, number> {
  const classes = new Map<string, number>()
  for (const [key, { lines }] of tree.contexts) {
    const name = CLASS_MAP.exec(key)?.[1]
    const tag = Number(lines.get('set tag')?.split(' ')[2])
    if (name !== undefined && tag > 0) classes.set(name, tag)
  }
  return classes
}

/**
 * Adds the numbers of frr.conf that FRR does not use otherwise. After a start FRR loads that file while the speaker
 * sends the same classes, and both must give them the same numbers.
 */
export function withStoredNumbers(
  running: ReadonlyMap<string, number>,
  stored: ConfigTree,
): ReadonlyMap<string, number> {
  const taken = new Set(running.values())
  const others = [...observeClasses(stored)].filter(
    ([name, tag]) => !running.has(name) && !taken.has(tag),
  )
  return new Map([...running, ...others])
}

/** The prefixes of all `network` lines, in every router and address family. */
export function observePrefixes(tree: ConfigTree): Set<string> {
  const prefixes = new Set<string>()
  for (const router of tree.contexts.values()) {
    if (!router.opener.startsWith('router bgp ')) continue
    for (const family of router.contexts.values()) {
      for (const line of family.lines.values()) {
        const [word, prefix] = line.split(' ')
        if (word === 'network' && prefix !== undefined) prefixes.add(prefix)
      }
    }
  }
  return prefixes
}
