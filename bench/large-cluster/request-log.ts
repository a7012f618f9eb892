// Reads the audit log of the API server: every request of Ferrule's components, as the server saw it. It outlives a restart
// of the server, and does not depend on what Ferrule counts itself.
import { type FileHandle, open, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { stringify } from 'yaml'
import { NAMESPACE } from '../../test/cluster/support/objects.ts'

export interface RoleRequest {
  readonly component: 'controller' | 'speaker'
  /** `list`, `watch`, `patch`. A watch that begins with all objects counts as a list. */
  readonly verb: string
  /** `services`, `services/status`. */
  readonly resource: string
  readonly name: string | undefined
  readonly code: number
  /** When the server had answered, or, for a watch, had begun to. */
  readonly at: number
  readonly uri: string
}

/** Writes the policy into `dir`, and returns the flags of kube-apiserver. */
export async function auditFlags(dir: string): Promise<string[]> {
  const users = ['controller', 'speaker'].map(
    (component) => `system:serviceaccount:${NAMESPACE}:${component}`,
  )
  const policy = {
    apiVersion: 'audit.k8s.io/v1',
    kind: 'Policy',
    omitStages: ['RequestReceived'],
    rules: [{ level: 'Metadata', users }, { level: 'None' }],
  }
  const path = join(dir, 'audit-policy.yaml')
  await writeFile(path, stringify(policy))
  return [`--audit-policy-file=${path}`, `--audit-log-path=${logPath(dir)}`]
}

const logPath = (dir: string) => join(dir, 'audit.log')

export class RequestLog implements AsyncDisposable {
  readonly all: RoleRequest[] = []
  readonly #file: FileHandle
  #rest = ''

  static async open(dir: string): Promise<RequestLog> {
    return new RequestLog(await open(logPath(dir), 'r'))
  }

  private constructor(file: FileHandle) {
    this.#file = file
  }

  /** Adds the new requests to `all`. */
  async read(): Promise<void> {
    const lines = (this.#rest + (await this.#file.readFile('utf8'))).split('\n')
    this.#rest = lines.pop()!
    for (const line of lines) {
      const request = parse(JSON.parse(line))
      if (request) this.all.push(request)
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#file.close()
  }
}

interface AuditEvent {
  readonly stage: string
  readonly verb: string
  readonly requestURI: string
  readonly user: { readonly username: string }
  readonly objectRef?: { readonly resource?: string; readonly subresource?: string; name?: string }
  readonly responseStatus?: { readonly code?: number }
  readonly stageTimestamp: string
}

function parse(event: AuditEvent): RoleRequest | undefined {
  const { verb, requestURI: uri, objectRef = {} } = event
  // A watch has two stages, its beginning and its end.
  if ((event.stage === 'ResponseStarted') !== (verb === 'watch')) return undefined
  return {
    component: event.user.username.endsWith('controller') ? 'controller' : 'speaker',
    verb: uri.includes('sendInitialEvents=true') ? 'list' : verb,
    resource: [objectRef.resource ?? uri, objectRef.subresource].filter(Boolean).join('/'),
    name: objectRef.name,
    code: event.responseStatus?.code ?? 0,
    at: Date.parse(event.stageTimestamp),
    uri,
  }
}

/** `list services` → how often, the most frequent first. */
export function countByWhat(requests: readonly RoleRequest[]): [string, number][] {
  const counts = new Map<string, number>()
  for (const { component, verb, resource, code } of requests) {
    const what = `${component} ${verb} ${resource}${code < 400 ? '' : ` ${code}`}`
    counts.set(what, (counts.get(what) ?? 0) + 1)
  }
  return [...counts].sort(([, a], [, b]) => b - a)
}
