// Pure. Separates Ferrule's own part of frr.conf from the raw texts of users: ConfigMap bgpextras, and `rawConfig` of
// FRRConfigurations. The template writes them last, each behind a comment.
import { withoutSecrets } from '../../config/raw-text/masks.ts'

export const EXTRAS_MARK = '! From the ConfigMap bgpextras:'
const PART_MARK = '! From FRRConfiguration '

export interface ConfParts {
  readonly own: string
  /** All raw texts with their comments; empty without any. */
  readonly raw: string
}

export function splitConf(conf: string): ConfParts {
  const marks = [EXTRAS_MARK, PART_MARK].map((mark) => conf.indexOf(`\n${mark}`) + 1 || conf.length)
  const at = Math.min(...marks)
  return { own: conf.slice(0, at), raw: conf.slice(at) }
}

const OWN_HEADER = '! FRR configuration of node '
/** In Ferrule's own part, the templates write these texts, from the names of objects. */
const OWN_TEXT = /^ *(?:!|neighbor \S+ description \S+$)/

/** For a whole frr.conf, which another program may have written. */
export function confWithoutSecrets(conf: string): string {
  const ownLines = conf.startsWith(OWN_HEADER) ? splitConf(conf).own.split('\n').length - 1 : 0
  const masked = withoutSecrets(conf).split('\n')
  const isOwnText = (line: string, at: number): boolean =>
    at < ownLines ? OWN_TEXT.test(line) : line === EXTRAS_MARK || line.startsWith(PART_MARK)
  return conf
    .split('\n')
    .map((line, at) => (isOwnText(line, at) ? line : masked[at]))
    .join('\n')
}

/** The text of ConfigMap bgpextras in this frr.conf. */
export function extrasIn(conf: string): string {
  const { raw } = splitConf(conf)
  if (!raw.startsWith(EXTRAS_MARK)) return ''
  return raw.slice(EXTRAS_MARK.length).split(`\n${PART_MARK}`, 1)[0]!.trim()
}

export interface RawLine {
  /** In `ConfParts.raw`, from 0. */
  readonly at: number
  /** With one blank between its words. */
  readonly line: string
}

/** In a file these lines do nothing: vtysh skips `end`, keeps the next two settings to itself, and FRR 10.7 has dropped the others. */
const IDLE =
  /^(?:$|[!#]|end$|hostname \S+$|(?:no )?service integrated-vtysh-config$|no synchronization$|no auto-summary$)/

/** The lines that a daemon has to get. */
export const commandsIn = (raw: string): RawLine[] =>
  raw
    .split('\n')
    .map((written, at) => ({ at, line: written.replace(/[ \t\r]+/g, ' ').trim() }))
    .filter(({ line }) => !IDLE.test(line))

/** No other command of FRR begins like these. */
export const isExit = (line: string): boolean => /^(exit?|exit-\S*|q|qu|qui|quit)$/.test(line)
