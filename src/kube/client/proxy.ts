// Pure. Finds the proxy on the way to a server in the variables HTTPS_PROXY, HTTP_PROXY and NO_PROXY, by the rules
// of Go's clients, so that Ferrule takes the same way as kubectl.
import { parseAddress } from '../../net/address.ts'
import { contains, parseCidr } from '../../net/prefix.ts'

type Variables = Readonly<Record<string, string | undefined>>

/** The URL of the proxy; undefined: connect directly. */
export function proxyFor(server: URL, variables: Variables): string | undefined {
  const read = (name: string) => variables[name] || variables[name.toLowerCase()] || ''
  const proxy = read(server.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY')
  if (proxy === '' || isDirect(server, read('NO_PROXY'))) return undefined
  return proxy.includes('://') ? proxy : `http://${proxy}`
}

function isDirect({ hostname, port, protocol }: URL, exceptions: string): boolean {
  const host = hostname.replace(/^\[|\]$/g, '').toLowerCase()
  const usedPort = port || (protocol === 'https:' ? '443' : '80')
  if (host === 'localhost' || host === '::1' || host.startsWith('127.')) return true
  return exceptions
    .toLowerCase()
    .split(',')
    .some((entry) => isMeant(entry.trim(), host, usedPort))
}

/** `entry` is `*`, an address, a prefix, or a domain, the last with or without its own name (`.example.com`). */
function isMeant(entry: string, host: string, usedPort: string): boolean {
  if (entry === '') return false
  if (entry === '*') return true
  const at = parseAddress(host)
  const prefix = parseCidr(entry)
  if (prefix) return at !== undefined && contains(prefix, at)
  const [, name = entry, port = usedPort] =
    /^\[?(.*?)\]?:(\d+)$/.exec(parseAddress(entry) ? '' : entry) ?? []
  if (port !== usedPort) return false
  const domain = name.replace(/^\*?\./, '')
  return (domain === name && host === name) || (!at && host.endsWith(`.${domain}`))
}
