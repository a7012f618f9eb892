// Puts a failure of nft, conntrack, ip or bridge into one line.
import { ExecaError } from 'execa'

/** They print several lines about one cause. */
export function programFailure(program: string, error: unknown): unknown {
  if (!(error instanceof ExecaError)) return error
  if (error.code === 'ENOENT') return new Error(`the program ${program} is not installed`)
  const [said = ''] = String(error.stderr ?? '').split('\n')
  if (/not permitted|must be root/.test(said)) {
    return new Error(`${program} needs the capability NET_ADMIN, and the speaker lacks it`)
  }
  return new Error(`${program}: ${said.slice(0, 300) || error.shortMessage}`)
}
