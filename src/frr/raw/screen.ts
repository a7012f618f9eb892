// Finds a line of raw text that FRR must not get, before FRR gets any. A line that FRR rejects only later may come
// after one that has reset a session.
import { parseAddress } from '../../net/address.ts'
import { whyUnkeepable } from '../daemons/send.ts'
import { checkSyntax, vtyshVersion } from '../daemons/vtysh.ts'
import { isFatalLine } from '../syntax/old-versions.ts'
import type { Fact } from './effects.ts'
import type { FatalLines } from './fatal-lines.ts'
import { isExit, type RawLine } from './split.ts'

export interface RawRejection extends RawLine {
  /** FRR's reason. */
  readonly text: string
}

export interface ScreenOptions {
  readonly runDir: string
  readonly version: string | undefined
  readonly fatalLines: FatalLines
}

export async function screenText(
  lines: readonly RawLine[],
  { runDir, version, fatalLines }: ScreenOptions,
): Promise<RawRejection | undefined> {
  for (const raw of lines) {
    const text = isFatalLine(raw.line, version)
      ? `bgpd ${version} would end as soon as it shows this line`
      : whyUnkeepable(raw.line)
    if (text !== undefined) return { ...raw, text }
  }
  const fatal = fatalLines.find(lines, version)
  if (fatal) {
    const text = `FRR ${version} stopped answering when it got this line, and does not get it again`
    return { ...fatal, text }
  }
  // Another version has another grammar. The daemons then reject the line themselves.
  if (lines.length === 0 || version === undefined || version !== (await vtyshVersion()))
    return undefined
  // vtysh stops at an `exit` too many, which the speaker leaves out.
  const withoutExits = lines.filter(({ line }) => !isExit(line))
  return (await askVtysh(lines, runDir)) && (await askVtysh(withoutExits, runDir))
}

async function askVtysh(
  lines: readonly RawLine[],
  runDir: string,
): Promise<RawRejection | undefined> {
  const [problem] = await checkSyntax(lines.map(({ line }) => `${line}\n`).join(''), { runDir })
  return problem && { ...lines[problem.line - 1]!, text: problem.text }
}

/** FRR 10 rejects a setting of an undeclared neighbor, and writes the line to its log: also a password or a description, however short their keywords are. */
export function whyStray(line: string, printed: () => readonly Fact[]): string | undefined {
  const name = /^(?:no )?ne\S* (\S+) (?:passw|(?:pa|des)\S* )/.exec(line)?.[1]
  if (name === undefined) return undefined
  const declared = `\nneighbor ${parseAddress(name)?.text ?? name} `
  if (printed().some((fact) => fact.includes(declared))) return undefined
  return 'this neighbor has no remote-as and is in no peer-group'
}
