// Drill: handover. No open connection breaks when nodes come and go, beside kube-proxy in the mode nftables.
import { openConnectionsSuite } from './support/open-connections.ts'

await openConnectionsSuite('nftables')
