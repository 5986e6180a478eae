/**
 * The kubelet creates no container whose image name is invalid, or whose user contradicts runAsNonRoot.
 * Source: SecurityContext in the API reference; pkg/kubelet/images/image_manager.go, v1.36.
 */
import { isForbiddenRoot } from "#model/kubelet/status/containers.ts"
import { isValidImageName } from "#model/objects/image-name.ts"
import type { Container, PodSpec } from "#model/objects/pod.ts"
import { containerNamed, containersOf } from "#model/objects/pod/roles.ts"
import { always, type Property } from "#properties/framework/property.ts"

const isRefused = (spec: PodSpec, container: Container | undefined): boolean =>
  container !== undefined && (isForbiddenRoot(spec, container) || !isValidImageName(container.image))

const refusalsBySpec = new WeakMap<PodSpec, boolean>()

export const hasRefusedContainer = (spec: PodSpec): boolean => {
  const known = refusalsBySpec.get(spec)
  if (known !== undefined) return known
  const hasRefused = containersOf(spec).some((container) => isRefused(spec, container))
  refusalsBySpec.set(spec, hasRefused)
  return hasRefused
}

export const refusals: ReadonlyArray<Property> = [
  always({
    id: "kubelet.invalid-container-refused",
    says: "no container is created with an invalid image name, or as user 0 under runAsNonRoot",
    each: "container.created",
    needs: ["pods"],
    while: ({ podUid }, { now }) => now.pods.known(podUid) !== undefined,
    // The kubelet may act on an earlier version of the pod, with another image.
    check: ({ name, podUid }, { now }) =>
      now.pods
        .versions(podUid)
        .some(({ object }) => object && !isRefused(object.spec, containerNamed(object.spec, name))) ||
      `created container ${name}, which the kubelet must refuse`
  })
]
