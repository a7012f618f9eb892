// Reads settings and counters of the kernel's network from /proc. A system without them, such as macOS, has none.
import { existsSync, readFileSync } from 'node:fs'

/** Empty for a file that this kernel or this interface lacks. */
export const readIfThere = (path: string): string =>
  existsSync(path) ? readFileSync(path, 'utf8') : ''

/** Takes the names that `nstat` prints, such as `IpInAddrErrors`. Leaves out those that this kernel lacks. */
export function readKernelCounters(wanted: readonly string[]): Map<string, number> {
  const text = ['snmp', 'netstat', 'snmp6'].map((file) => readIfThere(`/proc/net/${file}`)).join('')
  const counters = new Map<string, number>()
  // A line of names comes before each line of numbers.
  for (const [, group, names, numbers] of text.matchAll(/^(\w+): (.*)\n\1: (.*)/gm)) {
    for (const name of wanted.filter((some) => some.startsWith(group!))) {
      const at = names!.split(' ').indexOf(name.slice(group!.length))
      if (at >= 0) counters.set(name, Number(numbers!.split(' ')[at]))
    }
  }
  // IPv6 has a line for each counter.
  for (const name of wanted) {
    const count = new RegExp(`^${name}\\s+(\\d+)`, 'm').exec(text)?.[1]
    if (count) counters.set(name, Number(count))
  }
  return counters
}
