// Pure. Writes the software bill of materials of an image as CycloneDX 1.5 JSON, and parses Debian's own lists
// of packages for it. CycloneDX, not SPDX, because it accepts any license name: Debian's names, such as GPL-2+,
// are no SPDX expressions.

export interface DebianPackage {
  readonly name: string
  readonly version: string
  readonly architecture: string
  readonly source: string
  readonly maintainer: string
  readonly licenses: readonly string[]
}

export interface NpmPackage {
  readonly name: string
  readonly version: string
  readonly license?: string
}

export interface ImageFacts {
  readonly image: string
  readonly version: string
  /** `sha256:…`, the exact image that the list describes. */
  readonly id: string
  readonly created: string
  readonly base: string
  /** Debian's release, for example `13`. */
  readonly debian: string
  readonly debianPackages: readonly DebianPackage[]
  readonly npmPackages: readonly NpmPackage[]
  /** Version of Node.js; absent when the image has none. */
  readonly node?: string
}

interface Component {
  readonly type: 'library' | 'application' | 'container' | 'operating-system' | 'platform'
  readonly 'bom-ref': string
  readonly name: string
  readonly version: string
  readonly purl?: string
  readonly licenses?: readonly { readonly license: { readonly name: string } }[]
  readonly supplier?: { readonly name: string }
  readonly properties?: readonly { readonly name: string; readonly value: string }[]
}

/** The format is described at https://cyclonedx.org/docs/1.5/json/. */
export function cycloneDx(facts: ImageFacts) {
  const root = `container:${facts.image}`
  const parts = [
    debian(facts),
    ...facts.debianPackages.map((debianPackage) => debianComponent(debianPackage, facts.debian)),
    ...(facts.node === undefined ? [] : [nodeComponent(facts.node)]),
    ...facts.npmPackages.map(npmComponent),
  ].sort((a, b) => (a['bom-ref'] < b['bom-ref'] ? -1 : 1))
  return {
    bomFormat: 'CycloneDX',
    specVersion: '1.5',
    version: 1,
    metadata: {
      timestamp: facts.created,
      component: {
        type: 'container',
        'bom-ref': root,
        name: facts.image,
        version: facts.version,
        properties: properties({ 'image:id': facts.id, 'image:base': facts.base }),
      },
    },
    components: parts,
    dependencies: [
      { ref: root, dependsOn: parts.map((part) => part['bom-ref']) },
      ...parts.map((part) => ({ ref: part['bom-ref'] })),
    ],
  } as const
}

const properties = (values: Readonly<Record<string, string>>) =>
  Object.entries(values).map(([name, value]) => ({ name: `ferrule:${name}`, value }))

const named = (names: readonly string[]) =>
  names.length === 0 ? {} : { licenses: names.map((name) => ({ license: { name } })) }

function debian({ debian }: ImageFacts): Component {
  return { type: 'operating-system', 'bom-ref': 'os:debian', name: 'debian', version: debian }
}

function debianComponent(debianPackage: DebianPackage, release: string): Component {
  const { name, version, architecture, source } = debianPackage
  const purl = `pkg:deb/debian/${name}@${encodeURIComponent(version)}?arch=${architecture}&distro=debian-${release}`
  return {
    type: 'library',
    'bom-ref': purl,
    name,
    version,
    purl,
    ...named(debianPackage.licenses),
    supplier: { name: debianPackage.maintainer },
    properties: properties({ 'deb:source': source }),
  }
}

function npmComponent({ name, version, license }: NpmPackage): Component {
  const purl = `pkg:npm/${name.replace('@', '%40')}@${version}`
  return {
    type: 'library',
    'bom-ref': purl,
    name,
    version,
    purl,
    ...named(license === undefined ? [] : [license]),
  }
}

/** Node.js with the libraries linked into it, which its license file lists. */
function nodeComponent(version: string): Component {
  const purl = `pkg:generic/nodejs@${version}`
  return { type: 'platform', 'bom-ref': purl, name: 'node', version, purl, ...named(['MIT']) }
}

/** Parses /var/lib/dpkg/status: paragraphs of `Field: value`. Indented lines continue a field. */
export function parseDpkgStatus(text: string): Omit<DebianPackage, 'licenses'>[] {
  return text.split(/\n{2,}/).flatMap((paragraph) => {
    const fields = new Map(
      [...paragraph.matchAll(/^([A-Za-z-]+): (.*)$/gm)].map(([, name, value]) => [name!, value!]),
    )
    const [name, version] = [fields.get('Package'), fields.get('Version')]
    if (!name || !version || fields.get('Status') !== 'install ok installed') return []
    return {
      name,
      version,
      architecture: fields.get('Architecture') ?? 'all',
      source: fields.get('Source') ?? name,
      maintainer: fields.get('Maintainer') ?? 'Debian',
    }
  })
}

/** The licenses in a copyright file of Debian. Finds them only in the machine-readable form, which most have. */
export function licensesIn(copyright: string): string[] {
  const found = [...copyright.matchAll(/^License:(.*)$/gm)].map(([, name]) => name!.trim())
  return [...new Set(found)].filter((name) => name !== '').sort()
}
