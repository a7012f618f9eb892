// Lets named imports of Node's own modules see the mocks of one test, and no later test.
import { syncBuiltinESMExports } from 'node:module'
import type { TestContext } from 'node:test'

export function mockBuiltin(t: TestContext, install: (t: TestContext) => void): void {
  install(t)
  syncBuiltinESMExports()
  t.after(() => {
    t.mock.reset()
    syncBuiltinESMExports()
  })
}
