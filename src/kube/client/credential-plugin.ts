// Runs the credential plugin of a kubeconfig (`exec`), as kubectl does. Its messages go to the terminal, because some
// plugins ask people to open a page and enter a code.
import { ExecaError, execa } from 'execa'

export interface CredentialPlugin {
  readonly apiVersion?: string
  readonly command: string
  readonly args?: readonly string[] | null
  readonly env?: readonly { readonly name: string; readonly value: string }[] | null
  readonly interactiveMode?: 'Never' | 'IfAvailable' | 'Always'
  readonly provideClusterInfo?: boolean
  /** Tells users how to get a plugin that is missing. */
  readonly installHint?: string
}

export interface PluginCredential {
  readonly token?: string
  /** PEM, like the key. */
  readonly clientCertificateData?: string
  readonly clientKeyData?: string
  readonly expirationTimestamp?: string
}

/** A plugin gets `cluster` if it asks for it. */
export async function runPlugin(
  plugin: CredentialPlugin,
  cluster: object,
): Promise<PluginCredential> {
  const { command, args, env, provideClusterInfo, installHint } = plugin
  const { apiVersion = 'client.authentication.k8s.io/v1', interactiveMode = 'IfAvailable' } = plugin
  const interactive = interactiveMode !== 'Never' && process.stdin.isTTY === true
  if (interactiveMode === 'Always' && !interactive) {
    throw new Error('the plugin needs a terminal to ask questions')
  }
  const spec = { interactive, ...(provideClusterInfo ? { cluster } : {}) }
  const info = { apiVersion, kind: 'ExecCredential', spec }
  try {
    const { stdout } = await execa(command, args ?? [], {
      env: {
        ...Object.fromEntries((env ?? []).map(({ name, value }) => [name, value])),
        KUBERNETES_EXEC_INFO: JSON.stringify(info),
      },
      stdin: interactive ? 'inherit' : 'ignore',
      stderr: ['inherit', 'pipe'],
    })
    return credentialIn(stdout)
  } catch (error) {
    if (!(error instanceof ExecaError)) throw error
    // The search in PATH gives EACCES for a missing program, too, if the user cannot read one of its folders.
    if (error.code === 'ENOENT' || error.code === 'EACCES') {
      const which = error.code === 'EACCES' ? ' that this user may run' : ''
      throw new Error([`there is no ${command}${which}`, installHint].join('\n').trim())
    }
    throw new Error(error.stderr || `the plugin ended with ${error.exitCode ?? error.signal}`)
  }
}

/** No error may quote the output, which has a token. */
function credentialIn(output: string): PluginCredential {
  let printed: { readonly status?: PluginCredential } | null
  try {
    printed = JSON.parse(output)
  } catch {
    throw new Error('the plugin printed no JSON')
  }
  if (!printed?.status) throw new Error('the plugin printed no credentials')
  return printed.status
}
