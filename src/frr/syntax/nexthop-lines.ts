// Pure. Whether zebra counts a router as reachable that only the default route leads to. bgpd does not even try
// to connect to an unreachable one, so a session with a router in another network stays down. Also whether zebra gives
// the kernel next hop objects.

export interface RunningNexthops {
  /** Output of zebra's `show running-config`. FRR 8 says it there only, and has it off by default. */
  readonly config: string
  /** Output of `show ip nht vrf all` and `show ipv6 nht vrf all`. */
  readonly ip: string
  readonly ipv6: string
}

const KERNEL_LINES = /^ *(no )?zebra nexthop kernel enable$/gm

/** The line about next hop objects that counts: the last one. Empty when the configuration has none. */
export const kernelLineIn = (conf: string): string => conf.match(KERNEL_LINES)?.at(-1)?.trim() ?? ''

/** Installed routes stay as they are. zebra prints the line only when the setting is off. */
function kernelCommands(conf: string, config: string): string[] {
  const wanted = kernelLineIn(conf)
  const runs = kernelLineIn(config) || 'zebra nexthop kernel enable'
  return wanted === '' || wanted === runs ? [] : [wanted]
}

/** Commands that bring the running zebra to what `conf` says. They touch no session. */
export function nexthopCommands(conf: string, running: RunningNexthops): string[] {
  const runs = new Map([
    ...textForFrr(running.config),
    ...shownIn('ip', running.ip),
    ...shownIn('ipv6', running.ipv6),
  ])
  const resolving = [...textForFrr(conf)].flatMap(([place, isOn]) => {
    if ((runs.get(place) ?? false) === isOn) return []
    const [line = '', vrf = ''] = place.split(' of ')
    const command = isOn ? line : `no ${line}`
    return vrf === 'default' ? [command] : [`vrf ${vrf}`, command, 'exit-vrf']
  })
  return [...kernelCommands(conf, running.config), ...resolving]
}

const placeOf = (family: string, vrf: string): string =>
  `${family} nht resolve-via-default of ${vrf}`

/** Place → whether it is on. Later lines win. */
function textForFrr(config: string): Map<string, boolean> {
  const settings = new Map<string, boolean>()
  let vrf = 'default'
  for (const raw of config.split('\n')) {
    const line = raw.trim()
    if (/^vrf \S+$/.test(line)) vrf = line.slice('vrf '.length)
    else if (/^(exit|exit-vrf|end)$/.test(line)) vrf = 'default'
    const [, no, family] = /^(no )?(ip|ipv6) nht resolve-via-default$/.exec(line) ?? []
    if (family !== undefined) settings.set(placeOf(family, vrf), no === undefined)
  }
  return settings
}

function shownIn(family: string, shown: string): Map<string, boolean> {
  const blocks = shown.matchAll(/^VRF (\S+):\n Resolve via default: (on|off)$/gm)
  return new Map([...blocks].map(([, vrf, state]) => [placeOf(family, vrf!), state === 'on']))
}
