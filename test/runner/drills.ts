// Pure. The parts of `make drills`. A test file joins a part with a first line that starts with `// Drill: PART.`
import type { TestFile } from './tiers.ts'

/** Sets the version of a program, or the number of seeds, for one more run of a file. */
export type Variant = Readonly<Record<string, string>>

export interface Drill {
  readonly about: string
  /** The further runs of a file in this part. The file may belong to `make test` or to any part. */
  readonly variantsOf?: (file: TestFile) => readonly Variant[]
}

const EDITS = /^test\/net\/edits/

function otherFrrVersions({ path, hasFrrVersions }: TestFile): Variant[] {
  if (!hasFrrVersions) return []
  // Edits are compared with a fresh FRR. A fresh 10.3 is no measure: without a speaker, it leaves some sessions with BFD down.
  const versions = EDITS.test(path) ? ['installed'] : ['installed', 'trixie']
  return versions.map((TEST_FRR) => ({ TEST_FRR }))
}

export const DRILLS: ReadonlyMap<string, Drill> = new Map(
  Object.entries<Drill>({
    frr: {
      about: 'sessions, routes, raw text and edits, with three versions of FRR and with BIRD',
      variantsOf: otherFrrVersions,
    },
    layer2: { about: 'drawn faults on a LAN, and VLANs, bonds, VRFs, IPVS and arm64 in a guest' },
    topologies: {
      about: 'networks of several routers; restarts, drains and failures under traffic',
    },
    handover: { about: 'open connections during moves, deaths and the upgrade from 0.5.0' },
    vip: { about: 'the address of three API servers in every failure, and with kubeadm' },
    reports: { about: 'commands, conditions, history and previews against what the wire shows' },
    kube: {
      about: 'outages, bad objects and clients of an API server; its oldest and newest version',
      variantsOf: ({ hasKubeVersions }) =>
        hasKubeVersions ? [{ TEST_KUBE: 'oldest' }, { TEST_KUBE: 'newest' }] : [],
    },
    install: {
      about: 'install, upgrade and remove with kubectl, Kustomize, Helm and the operator',
    },
    migration: { about: 'from MetalLB and from 0.5.0 and back, and one ring with memberlist' },
    release: { about: 'both images, a release to a registry on this machine, and its OLM bundle' },
    manual: { about: 'the commands of the pages, and the status page' },
    random: {
      about: 'random steps, and the simulations and property tests with all their runs',
      variantsOf: ({ tier, hasProperties }) =>
        tier === 'sim' || hasProperties ? [{ SIM: 'all' }] : [],
    },
  }),
)
