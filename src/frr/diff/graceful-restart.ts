// Pure. FRR 8 copies a neighbor's mode of graceful restart into its OPEN message only during the first two minutes of the
// router, after a notification, or when all neighbors are cleared. Otherwise the next session would silently lack it.
import { isOlderThan } from '../syntax/old-versions.ts'
import type { StepGroup } from './diff.ts'

const MODE = /^(no )?neighbor \S+ graceful-restart/

/** Follows each change of the mode with a soft reset of a family that Ferrule never activates, so no router notices it. */
export function withModesInUse(
  groups: readonly StepGroup[],
  version: string | undefined,
): readonly StepGroup[] {
  if (!isOlderThan(version, '9')) return groups
  return groups.map((group) => {
    const { path, steps } = group
    if (!steps.some(({ line }) => MODE.test(line))) return group
    const vrf = / (vrf|view) \S+$/.exec(path[0]!)?.[0] ?? ''
    const reset = { path, line: `do clear bgp${vrf} ipv4 multicast * soft out`, undo: [] }
    return {
      ...group,
      steps: steps.flatMap((step) => (MODE.test(step.line) ? [step, reset] : step)),
    }
  })
}
