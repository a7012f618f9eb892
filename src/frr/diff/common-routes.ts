// Pure. Shortens two configurations by the routes that both have. FRR prints routes as Ferrule writes them and in the same
// order, so they can be compared as text. To parse 10,000 of them takes 20 ms, and leaves megabytes of garbage.

const FAMILIES = ['\n address-family ipv4 unicast', '\n address-family ipv6 unicast']

export interface ConfTexts {
  /** As Ferrule rendered it. */
  readonly wanted: string
  /** As FRR prints it. */
  readonly running: string
}

/** Leaves out the routes of each address family in which both texts have the same ones. */
export function withoutCommonRoutes({ wanted, running }: ConfTexts): ConfTexts {
  for (const router of new Set(wanted.match(/^router bgp .*\n/gm))) {
    for (const family of FAMILIES) {
      const [own, other] = [wanted, running].map((text) => cutRoutes(text, router, family))
      if (!own || own.routes !== other?.routes) continue
      wanted = own.rest
      running = other.rest
    }
  }
  return { wanted, running }
}

/** The lines of an address family before its neighbors, and the text without them. */
function cutRoutes(text: string, router: string, family: string) {
  const opener = text.indexOf(router)
  const start = text.indexOf(family, opener)
  const end = text.indexOf('\n  neighbor ', start)
  if (Math.min(opener, start, end) < 0 || end > text.indexOf('\nexit\n', opener)) return undefined
  return { routes: text.slice(start, end), rest: text.slice(0, start) + family + text.slice(end) }
}
