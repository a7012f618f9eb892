// A manifest that installs MetalLB, made of the objects that this project has written. The drills of a migration
// start from it, unless a person names a checkout of MetalLB.
import { stringify } from 'yaml'
import { installed, type Manifest } from '../installation/manifests.ts'
import { type MetallbObject, metallbInstallation } from './installation.ts'

/** MetalLB's CRDs: those of Ferrule without the kinds that MetalLB has only with frr-k8s, or not at all. */
export const metallbCrds = (): Manifest['object'][] =>
  installed()
    .filter(({ kind }) => kind === 'CustomResourceDefinition')
    .filter(({ name }) => !/^(?:addresspools|metallbs)\.|\.frrk8s\./.test(name))
    .map(({ object }) => object)

type BgpMode = 'frr' | 'native'

export function metallbObjects(mode: BgpMode): MetallbObject[] {
  const all = metallbInstallation()
  return [...metallbCrds(), ...(mode === 'frr' ? all : all.filter(isNative).map(withoutFrr))]
}

export const metallbManifest = (mode: BgpMode): string =>
  metallbObjects(mode)
    .map((object) => stringify(object, { aliasDuplicateObjects: false }))
    .join('---\n')

const isNative = ({ metadata }: MetallbObject): boolean => metadata.name !== 'frr-startup'

/** In native mode the speaker is alone in its Pod, and speaks BGP itself. */
function withoutFrr(object: MetallbObject): MetallbObject {
  const copy = structuredClone(object)
  const pod = copy.spec?.template?.spec
  if (pod === undefined) return object
  const [main] = pod.containers
  const isNeeded = ({ name }: { name: string }) =>
    !/^frr|^reloader$|^metrics$|_BGP_TYPE$/i.test(name)
  delete pod.initContainers
  pod.volumes = pod.volumes.filter(isNeeded)
  pod.containers = [
    { ...main, env: main.env.filter(isNeeded), volumeMounts: main.volumeMounts.filter(isNeeded) },
  ]
  return copy
}
