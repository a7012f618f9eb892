// Reads and merges kubeconfig files by the rules of kubectl, and selects the cluster and the user of one context. Like
// kubectl, it accepts mistakes in the entries that this context does not use.
import { existsSync } from 'node:fs'
import { delimiter, dirname, resolve } from 'node:path'
import { LineCounter, parseDocument } from 'yaml'
import { rejectDamaged } from '../../config/damaged-text.ts'
import { YAML_OPTIONS, yamlErrorOf } from '../../config/yaml-errors.ts'
import { readText } from '../../program/user-text.ts'
import type { CredentialPlugin } from './credential-plugin.ts'

/** The entries of one context. The paths in them are absolute. */
export interface KubeconfigContext {
  readonly name: string
  readonly namespace?: string | undefined
  readonly cluster: KubeconfigCluster
  readonly userName: string
  /** Empty when the context has no user. */
  readonly user: KubeconfigUser
}

export interface KubeconfigCluster {
  readonly server: string
  readonly 'tls-server-name'?: string
  readonly 'insecure-skip-tls-verify'?: boolean
  readonly 'certificate-authority'?: string | undefined
  readonly 'certificate-authority-data'?: string
  readonly 'proxy-url'?: string | undefined
}

export interface KubeconfigUser {
  readonly token?: string | undefined
  readonly tokenFile?: string | undefined
  readonly username?: string
  readonly 'client-certificate'?: string | undefined
  readonly 'client-certificate-data'?: string | undefined
  readonly 'client-key'?: string | undefined
  readonly 'client-key-data'?: string | undefined
  readonly exec?: CredentialPlugin | undefined
  readonly 'as-groups'?: string[]
  readonly 'as-uid'?: string
  readonly 'as-user-extra'?: Readonly<Record<string, string[]>>
}

type Entries<Entry> = readonly (Partial<Entry> & { readonly name: string })[] | null

interface KubeconfigFile {
  /** Paths in the file are relative to this folder. */
  readonly dir: string
  readonly 'current-context'?: string
  readonly contexts?: Entries<{
    context: { cluster?: string; user?: string; namespace?: string } | null
  }>
  readonly clusters?: Entries<{ cluster: KubeconfigCluster | null }>
  readonly users?: Entries<{ user: KubeconfigUser | null }>
}

/**
 * `paths` has the form of the variable KUBECONFIG. An empty `wanted` selects the current context. The loader of
 * `@kubernetes/client-node` would reject a name that two files use, and ignore `tokenFile`.
 */
export function readKubeconfig(paths: string, wanted: string): KubeconfigContext {
  const files = existingPaths(paths).map(readFile)
  const name = wanted || (files.map((file) => file['current-context']).find(Boolean) ?? '')
  const contexts = files.flatMap((file) => file.contexts ?? [])
  const entry = contexts.find((context) => context.name === name)
  if (wanted && !entry) {
    const known = [...new Set(contexts.map((context) => context.name))].join(', ')
    throw new Error(`${paths} has no context "${name}"; there is ${known || 'none'}`)
  }
  const { cluster: clusterName = '', user: userName = '', namespace } = entry?.context ?? {}
  const cluster = clusterIn(files, clusterName)
  if (!cluster?.server) throw new Error(`${paths} has no cluster for its context "${name}"`)
  const user = userIn(files, userName)
  rejectDamaged(paths, [namespace, cluster, user])
  return { name, ...(namespace ? { namespace } : {}), cluster, userName, user }
}

/** Skips the missing files of a list. If all are missing, the read fails and names them. */
function existingPaths(paths: string): readonly string[] {
  const existing = existsSync(paths) ? [paths] : paths.split(delimiter).filter(existsSync)
  return existing.length > 0 ? existing : [paths]
}

function readFile(path: string): KubeconfigFile {
  const lineCounter = new LineCounter()
  const document = parseDocument(readText(path), { ...YAML_OPTIONS, lineCounter })
  const error = yamlErrorOf(document)
  if (error) {
    const { line } = lineCounter.linePos(error.offset)
    throw new Error(`${path}: invalid YAML in line ${line}: ${error.message}`)
  }
  return { ...document.toJS(), dir: dirname(path) }
}

/** The first file with this name counts. */
function clusterIn(files: readonly KubeconfigFile[], name: string): KubeconfigCluster | undefined {
  for (const { clusters, dir } of files) {
    const cluster = clusters?.find((entry) => entry.name === name)?.cluster
    if (!cluster) continue
    return { ...cluster, 'certificate-authority': absolute(dir, cluster['certificate-authority']) }
  }
  return undefined
}

function userIn(files: readonly KubeconfigFile[], name: string): KubeconfigUser {
  for (const { users, dir } of files) {
    const entry = users?.find((entry) => entry.name === name)
    if (!entry) continue
    const { exec, ...user } = entry.user ?? {}
    return {
      ...user,
      tokenFile: absolute(dir, user.tokenFile),
      'client-certificate': absolute(dir, user['client-certificate']),
      'client-key': absolute(dir, user['client-key']),
      // PATH finds a command without a slash.
      exec: exec?.command?.includes('/') ? { ...exec, command: resolve(dir, exec.command) } : exec,
    }
  }
  return {}
}

const absolute = (dir: string, path: string | undefined): string | undefined =>
  path ? resolve(dir, path) : undefined
