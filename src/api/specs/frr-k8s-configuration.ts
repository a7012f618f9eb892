// Pure. FRRK8sConfiguration of frr-k8s: settings that all speakers follow while they run.
import * as z from 'zod'
import { LogLevel } from './metallb.ts'

/** Objects with other names have no effect. */
export const FRR_K8S_CONFIGURATION_NAME = 'config'

export const FrrK8sConfigurationSpec = z.strictObject({
  logLevel: LogLevel.optional().meta({
    description:
      'Lowest level that the speakers and FRR log. Without it, `logLevel` of the MetalLB object applies, then `--log-level`.',
  }),
})
export type FrrK8sConfigurationSpec = z.output<typeof FrrK8sConfigurationSpec>
