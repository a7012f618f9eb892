// The file that tests start as Ferrule: the source, or the bundle that ships, which starts in a third of the
// processor time. The runner builds the bundle and names it here.
import { join } from 'node:path'
import { ROOT } from './source.ts'

export const MAIN: string = process.env.FERRULE_TEST_MAIN ?? join(ROOT, 'src/main.ts')
