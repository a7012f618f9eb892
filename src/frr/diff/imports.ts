// Pure. `import vrf` ties routers together: FRR refuses to remove the default router while any VRF imports another one. So
// all imports pause while that router goes, or gets another AS number.
import type { ConfigTree } from '../syntax/tree.ts'
import type { ConfigStep } from './change.ts'

const isImport = (line: string): boolean => /^(no )?import vrf (?!route-map )/.test(line)

/** `steps` turn `running` into `wanted`. */
export function withImportsPaused(
  steps: ConfigStep[],
  { running, wanted }: Readonly<Record<'running' | 'wanted', ConfigTree>>,
): ConfigStep[] {
  const [before, after] = [running, wanted].map((tree) => tree.contexts.get('router bgp')?.opener)
  if (before === undefined || before === after) return steps
  return [
    ...stepsToImport(running).map(({ path, line }) => ({
      path,
      line: `no ${line}`,
      undo: [{ path, line }],
    })),
    ...steps.filter(({ line }) => !isImport(line)),
    ...stepsToImport(wanted),
  ]
}

const stepsToImport = ({ contexts }: ConfigTree): ConfigStep[] =>
  [...contexts.values()].flatMap((router) =>
    [...router.contexts.values()].flatMap(({ opener, lines }) => {
      const path = [router.opener, opener]
      const imports = [...lines.values()].filter(isImport)
      return imports.map((line) => ({ path, line, undo: [{ path, line: `no ${line}` }] }))
    }),
  )
