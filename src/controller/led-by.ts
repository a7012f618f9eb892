// Lets a component act only while its process leads.

import type { World } from '../config/world.ts'
import type { ProcessComponent } from '../process/component.ts'
import type { Leadership } from '../process/leadership.ts'

/**
 * A component that acts only while this process leads. Its world stays up to date meanwhile, so that it can take over at
 * once.
 */
export function ledBy(leadership: Leadership, component: ProcessComponent): ProcessComponent {
  return {
    name: component.name,
    pass: async (world: World) => {
      if (leadership.isLeading) await component.pass(world)
      else component.standBy?.(world)
    },
    plan: () => component.plan(),
    problems: () => component.problems?.() ?? [],
    status: () => {
      const status = component.status?.()
      return status?.kind === 'controller' ? { ...status, isLeading: leadership.isLeading } : status
    },
    onChange: (dirty) => {
      component.onChange?.(dirty)
      leadership.onChange(dirty)
    },
    finish: async () => await component.finish?.(),
  }
}
