// Pure. Whether zebra counts a router as reachable that only the default route leads to. bgpd does not even try
// to connect to an unreachable one, so a session with a router in another network stays down.

export interface RunningNexthops {
  /** Output of zebra's `show running-config`. FRR 8 says it there only, and has it off by default. */
  readonly config: string
  /** Output of `show ip nht vrf all` and `show ipv6 nht vrf all`. */
  readonly ip: string
  readonly ipv6: string
}

/** Commands that bring the running zebra to what `conf` says. They touch no session. */
export function nexthopCommands(conf: string, running: RunningNexthops): string[] {
  const runs = new Map([
    ...settingsIn(running.config),
    ...shownIn('ip', running.ip),
    ...shownIn('ipv6', running.ipv6),
  ])
  return [...settingsIn(conf)].flatMap(([place, isOn]) => {
    if ((runs.get(place) ?? false) === isOn) return []
    const [line = '', vrf = ''] = place.split(' of ')
    const command = isOn ? line : `no ${line}`
    return vrf === 'default' ? [command] : [`vrf ${vrf}`, command, 'exit-vrf']
  })
}

const placeOf = (family: string, vrf: string): string =>
  `${family} nht resolve-via-default of ${vrf}`

/** Place → whether it is on. Later lines win. */
function settingsIn(config: string): Map<string, boolean> {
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
