/**
 * The containers that the kubelet refuses to create, whatever their image contains. Pure.
 * Source: pkg/kubelet/images/image_manager.go; verifyRunAsNonRoot in kuberuntime/security_context_others.go, v1.36.
 * Deviates: An image has no user, so `runAsNonRoot` without `runAsUser` always passes.
 * (row security-of-nodes-and-images)
 */
import { isValidImageName } from "#model/objects/image-name.ts"
import type { Container, Pod } from "#model/objects/pod.ts"

/** The message of InvalidImageName, if the name is invalid. */
export const imageNameProblem = ({ image }: Container): string | undefined => {
  if (isValidImageName(image)) return undefined
  const quoted = JSON.stringify(image)
  return `Failed to apply default image tag ${quoted}: couldn't parse image name ${quoted}: invalid reference format`
}

/** The message of CreateContainerConfigError, if the container must not run as root and would. */
export const userProblem = ({ metadata, spec }: Pod, container: Container): string | undefined => {
  const { runAsNonRoot, runAsUser } = { ...spec.securityContext, ...container.securityContext }
  if (runAsNonRoot !== true || runAsUser !== 0) return undefined
  const pod = `${metadata.name}_${metadata.namespace}(${metadata.uid})`
  return `container's runAsUser breaks non-root policy (pod: "${pod}", container: ${container.name})`
}
