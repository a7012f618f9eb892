// Commands of the documentation that need more than the general tests of pages offer, for example a
// kubelet or Docker, each with the test that runs it. docs.test.ts fails if an entry matches no
// command any more, or if that test no longer contains the text in `says`.
import type { Typed } from './console.ts'

export interface Elsewhere {
  readonly lines: RegExp
  readonly page?: string
  /** The path of the test that runs these commands. */
  readonly test: string
  /** Text that the test contains as long as it runs these commands. */
  readonly says: string
}

export const ELSEWHERE: readonly Elsewhere[] = [
  {
    lines: /^npx ferrule status --cluster$/,
    test: 'test/kube/explain.test.ts',
    says: "['status', '--cluster']",
  },
  {
    lines: /^(?:kubectl|sed|npx ferrule explain) /,
    page: 'docs/install.md',
    test: 'test/nodes/install.test.ts',
    says: "const PAGE = 'docs/install.md'",
  },
  {
    lines: /^kubectl |^npx ferrule check$/,
    page: 'docs/upgrade.md',
    test: 'test/nodes/install.test.ts',
    says: "const UPGRADE_PAGE = 'docs/upgrade.md'",
  },
  {
    lines: /^helm /,
    page: 'docs/upgrade.md',
    test: 'test/nodes/install-ways.test.ts',
    says: "const UPGRADE_PAGE = 'docs/upgrade.md'",
  },
  {
    lines: /^(?:kubectl|npx ferrule drain) /,
    page: 'docs/maintenance.md',
    test: 'test/nodes/planned-changes.test.ts',
    says: "const PAGE = 'docs/maintenance.md'",
  },
  {
    lines: /^(?:kubectl|npx ferrule) /,
    page: 'docs/from-metallb.md',
    test: 'test/kube/migration.test.ts',
    says: "const PAGE = 'docs/from-metallb.md'",
  },
  {
    lines: /^helm /,
    page: 'docs/from-metallb.md',
    test: 'test/kube/migration-chart.test.ts',
    says: "const PAGE = 'docs/from-metallb.md'",
  },
  {
    lines: /^(?:kubectl|helm) /,
    page: 'docs/helm.md',
    test: 'test/nodes/install-ways.test.ts',
    says: "'docs/helm.md'",
  },
  {
    lines: /^kubectl /,
    page: 'docs/operator.md',
    test: 'test/nodes/install-ways.test.ts',
    says: "'docs/operator.md'",
  },
  {
    lines: /^kubectl (?:apply -k|set env) /,
    page: 'docs/frr-configuration.md',
    test: 'test/cluster/frr-k8s-namespace.test.ts',
    says: "const PAGE = 'docs/frr-configuration.md'",
  },
  {
    lines: /^(?:npx ferrule images|docker (?:build|load)|ctr)\b/,
    page: 'docs/images.md',
    test: 'test/containerlab/images.test.ts',
    says: 'ensureImages(docker',
  },
]

export const elsewhereOf = ({ page, text }: Pick<Typed, 'page' | 'text'>): Elsewhere | undefined =>
  ELSEWHERE.find((one) => one.lines.test(text) && (one.page === undefined || one.page === page))
