// Pure. The lines of frr.conf that set how much each daemon logs, and the commands that bring a running
// daemon to them. Separate from tree.ts: the trees that apply.ts compares leave these lines out.

export const LOGGING_DAEMONS = ['mgmtd', 'zebra', 'bgpd', 'bfdd', 'staticd'] as const
export type LoggingDaemon = (typeof LOGGING_DAEMONS)[number]

/**
 * The debug lines that the template can turn on. Ferrule turns off only these: a person may have turned on
 * others. None of them logs a password. `log commands` would, so it must never be added here.
 */
export const DEBUG_LINES: { readonly [Daemon in LoggingDaemon]: readonly string[] } = {
  mgmtd: [],
  zebra: ['events', 'nht', 'kernel', 'rib', 'nexthop'].map((what) => `debug zebra ${what}`),
  bgpd: ['neighbor-events', 'updates', 'keepalives', 'nht', 'zebra'].map(
    (what) => `debug bgp ${what}`,
  ),
  bfdd: ['network', 'peer', 'zebra'].map((what) => `debug bfd ${what}`),
  staticd: [],
}

const STARTUP =
  /^(no )?(frr |hostname |log stdout|log timestamp |(ip|ipv6) nht resolve|zebra nexthop kernel )/
const DEBUG = Object.values(DEBUG_LINES).flat()

/** A top-level line of a setting that the template has as well. startup-lines.ts brings it to the value of frr.conf. */
export const isStartupLine = (line: string): boolean =>
  STARTUP.test(line) ||
  (line.startsWith('debug ') && DEBUG.includes(line.replace(/ (in|out)$/, '')))

/** Without a `log stdout` line frr.conf leaves the log level to the user. */
const setsLogLevel = (text: string): boolean => /^[ \t]*(no )?log stdout/m.test(text)

/** The debug lines in a frr.conf, or in the running configuration of one daemon. Later lines win. */
export function debugLinesIn(text: string): Set<string> {
  const lines = new Set<string>()
  for (const raw of text.split('\n')) {
    // FRR prints `debug bgp updates` once per direction.
    const line = raw.trim().replace(/^((no )?debug bgp updates) (in|out)$/, '$1')
    if (line.startsWith('debug ')) lines.add(line)
    else if (line.startsWith('no debug ')) lines.delete(line.slice('no '.length))
  }
  return lines
}

export interface RunningLog {
  /** Output of `show logging`. Since FRR 10.5 the configuration of most daemons does not show it. */
  readonly logging: string
  /** Output of `show running-config`. */
  readonly config: string
}

/** Commands that bring a daemon to what `conf` says. None of them resets a session. */
export function logCommands(daemon: LoggingDaemon, conf: string, running: RunningLog): string[] {
  if (!setsLogLevel(conf)) return []
  const known = new Set(DEBUG_LINES[daemon])
  const wanted = debugLinesIn(conf).intersection(known)
  const shown = debugLinesIn(running.config).intersection(known)
  const targets = TARGETS.flatMap(({ line, shows }) => {
    const value = valueIn(conf, line)
    return value === undefined || value === shows.exec(running.logging)?.[1]
      ? []
      : [value === OFF ? `no ${line}` : `${line} ${value}`]
  })
  return [
    ...targets,
    ...[...shown.difference(wanted)].map((line) => `no ${line}`),
    ...wanted.difference(shown),
  ]
}

const OFF = 'disabled'

/** How frr.conf sets a value, and how `show logging` says it. */
const TARGETS = [
  { line: 'log stdout', shows: /^Stdout logging: (?:level )?(\w+)/m },
  { line: 'log syslog', shows: /^Syslog logging: (?:level )?(\w+)/m },
  { line: 'log timestamp precision', shows: /^Timestamp precision: (\d+)/m },
] as const

/** The last value that a configuration gives; undefined when it says nothing. */
function valueIn(conf: string, line: string): string | undefined {
  const said = conf.matchAll(new RegExp(`^ *(no )?${line}(?: (\\w+))?$`, 'gm'))
  const last = [...said].at(-1)
  if (!last) return undefined
  const [, no, value = 'debugging'] = last
  return no ? OFF : value
}
