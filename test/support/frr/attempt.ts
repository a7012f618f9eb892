// FRR's facts about a session that got no TCP connection.
import type { SessionAttempt } from '../../../src/frr/sessions/attempts.ts'

export const attempt = (change: Partial<SessionAttempt> = {}): SessionAttempt => ({
  vrf: 'default',
  peer: '192.0.2.1',
  state: 'Connect',
  localAs: 64513,
  remoteAs: 64512,
  hasPassword: false,
  isSingleHop: true,
  hasConnected: false,
  isEndedForIpv6: false,
  lastReset: '',
  notifications: 0,
  ...change,
})
