// The blocks of docs/from-metallb.md that each path follows. Blocks of commands count from 0 below their heading.

export interface Step {
  readonly section: string
  readonly blocks: readonly number[]
}

const step = (section: string, ...blocks: number[]): Step => ({ section, blocks })

const CONTROLLER = 'Step 2: the controller'
const SPEAKERS = 'Step 3: the speakers'
const NODE = 'Step 4: one node after the other'
const FINISH = 'Step 5: remove MetalLB'

const BOTH = {
  findPath: step('Find your path', 0),
  check: step('Before you start', 0),
  crds: step('Step 1: the CRDs', 0),
  removeCrds: step("Remove Ferrule's CRDs", 0),
  removeCrdsOfFrrK8s: step("Remove Ferrule's CRDs", 1),
}

const backUnder = (section: string) => ({
  controllerBack: step(section, 0),
  nodeBack: step(section, 1),
  removeFerrule: step(section, 2),
})

export const CHART = {
  ...BOTH,
  ...backUnder('Back to the chart'),
  controller: step(CONTROLLER, 0, 2),
  speakers: step(SPEAKERS, 0),
  node: step(NODE, 0, 2),
  finish: step(FINISH, 0),
}

export const MANIFESTS = {
  ...BOTH,
  ...backUnder('Back to the manifests'),
  controller: step(CONTROLLER, 1, 2),
  speakers: step(SPEAKERS, 1),
  keepFrrK8sOff: step(SPEAKERS, 2),
  node: step(NODE, 0, 1, 2),
  finish: step(FINISH, 1),
  removeFrrK8s: step(FINISH, 2),
  removeFrrStartup: step('Back to the manifests', 3),
}
