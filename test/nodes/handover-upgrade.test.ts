// Drill: handover. Open connections from 0.4.0 to this checkout, and back.
import { upgradedConnectionsSuite } from './support/upgraded-connections.ts'

await upgradedConnectionsSuite('0.4.0')
