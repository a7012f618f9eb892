// Checkouts of MetalLB and frr-k8s that a person names. The drills of a migration read manifests and charts from
// there. No test downloads such files, and this repository has no copy of them.
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'

/** The variables, each with its project. */
export const CHECKOUTS = { METALLB_SOURCE: 'MetalLB', FRR_K8S_SOURCE: 'frr-k8s' } as const
type Checkout = keyof typeof CHECKOUTS

/** The `skip` option of `suite`. It also holds in CI, which has no checkout. */
export function skipWithoutCheckout(...variables: Checkout[]): string | false {
  const missing = variables.find((variable) => !process.env[variable])
  return missing !== undefined && `${missing} names no checkout of ${CHECKOUTS[missing]}`
}

export function pathInCheckout(variable: Checkout, path: string): string {
  const whole = resolve(process.env[variable] ?? '', path)
  if (!existsSync(whole)) throw new Error(`the checkout in ${variable} has no ${whole}`)
  return whole
}
