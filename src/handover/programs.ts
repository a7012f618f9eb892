// Runs nft, conntrack, ip and bridge, and puts their failures into one line.
import { ExecaError, execa } from 'execa'

const TIMEOUT_MS = 10_000

export async function runProgram(
  program: string,
  args: readonly string[],
  input = '',
): Promise<string> {
  try {
    return (await execa(program, args, { input, timeout: TIMEOUT_MS })).stdout
  } catch (error) {
    throw programFailure(program, error)
  }
}

/** Empty if the table, the set or the interface does not exist. */
export const unlessMissing = (output: Promise<string>): Promise<string> =>
  output.catch((error: Error) => {
    if (/No such file or directory|does not exist/.test(error.message)) return ''
    throw error
  })

/** They print several lines about one cause. */
export function programFailure(program: string, error: unknown): unknown {
  if (!(error instanceof ExecaError)) return error
  if (error.code === 'ENOENT') return new Error(`the program ${program} is not installed`)
  const [said = ''] = String(error.stderr ?? '').split('\n')
  if (/not permitted|must be root/.test(said)) {
    return new Error(`${program} needs the capability NET_ADMIN, and the speaker lacks it`)
  }
  if (/Unknown device type/.test(said)) return new Error('the kernel lacks CONFIG_VXLAN')
  return new Error(`${program}: ${said.slice(0, 300) || error.shortMessage}`)
}
