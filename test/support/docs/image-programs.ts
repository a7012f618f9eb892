// The programs that the documentation starts with `kubectl exec`, by container.
// test/images/images.test.ts checks that the images contain them. `kill` is not here: the containers
// lack the capability KILL, so their root may not end FRR's daemons, which run as another user.

const IN_FERRULE = ['ferrule', 'ip', 'ls', 'nc', 'ping', 'sh']

export const IMAGE_PROGRAMS: Readonly<Record<string, readonly string[]>> = {
  controller: IN_FERRULE,
  speaker: IN_FERRULE,
  frr: ['cat', 'ip', 'ls', 'sh', 'vtysh'],
}
