/**
 * The roles of a pod's containers. Init containers run in order before the regular ones, and a sidecar is an init
 * container with restartPolicy Always. Source: core/v1 types.go Container, PodSpec, v1.36.
 */
import { eachItem } from "#model/objects/field-rules.ts"
import type { Container, PodSpec } from "#model/objects/pod.ts"

const none: ReadonlyArray<Container> = []

/** Applies to init containers. The next one does not wait for a sidecar to exit. */
export const isSidecar = ({ restartPolicy }: Container): boolean => restartPolicy === "Always"
export const initsOf = ({ initContainers = none }: PodSpec): ReadonlyArray<Container> => initContainers
export const sidecarsOf = ({ initContainers = none }: PodSpec): ReadonlyArray<Container> =>
  initContainers.length === 0 ? none : initContainers.filter(isSidecar)

/** The init, regular and ephemeral containers. */
export const containersOf = ({ containers, ephemeralContainers = none, initContainers = none }: PodSpec
): ReadonlyArray<Container> => initContainers.length + ephemeralContainers.length === 0 ? containers
  : [...initContainers, ...containers, ...ephemeralContainers]
/** The sidecars and the regular containers, which run for as long as the pod does. */
export const lastingOf = (spec: PodSpec): ReadonlyArray<Container> => {
  const sidecars = sidecarsOf(spec)
  return sidecars.length === 0 ? spec.containers : [...sidecars, ...spec.containers]
}
export const containerNamed = (
  { containers, ephemeralContainers = none, initContainers = none }: PodSpec, name: string
): Container | undefined => {
  for (const container of containers) if (container.name === name) return container
  for (const container of initContainers) if (container.name === name) return container
  for (const container of ephemeralContainers) if (container.name === name) return container
  return undefined
}

/** Checks each container. `field` is the path of the pod's spec. */
export const eachContainer = <R>(
  spec: PodSpec, field: string, check: (container: Container, field: string) => ReadonlyArray<R>
): ReadonlyArray<R> => (["initContainers", "containers", "ephemeralContainers"] as const)
  .flatMap((list) => eachItem(spec[list], `${field}.${list}`, check))
