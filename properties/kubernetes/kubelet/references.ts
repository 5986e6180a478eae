/**
 * A container waits for the ConfigMaps and Secrets that it needs, and says which one is missing.
 * `scheduler.scheduled-pod-runs` checks that the pod starts once they exist.
 * Source: makeEnvironmentVariables in pkg/kubelet/kubelet_pods.go; startContainer in kuberuntime_container.go, v1.36.
 */
import { isForbiddenRoot } from "#model/kubelet/status/containers.ts"
import type { ContainerStatus, Pod } from "#model/objects/pod.ts"
import {
  environmentReferences, problemWith, type Reference, referencesOf, volumeReferences
} from "#model/objects/pod/references.ts"
import { containerNamed } from "#model/objects/pod/roles.ts"
import type { History } from "#properties/framework/history.ts"
import { missingReference } from "#properties/framework/obstacles/references.ts"
import { ofPostedPods, statusesOf } from "#properties/kubernetes/kubelet/facts.ts"
import { always, type Property, sometimes, withTraits } from "#properties/framework/property.ts"

type Now = History["now"]
const needs = ["pods", "configmaps", "secrets"] as const

/** The outcome of resolving the reference against each version of its object. */
const outcomesOf = (now: Now, namespace: string, reference: Reference): ReadonlyArray<string | undefined> =>
  [...now[reference.resource].history(`${namespace}/${reference.name}`)]
    .map(({ object }) => problemWith(reference, namespace, object))

const neededBy = (pod: Pod | undefined, name: string): ReadonlyArray<Reference> => {
  const container = pod && referencesOf(pod.spec).length > 0 ? containerNamed(pod.spec, name) : undefined
  return container === undefined ? [] : [...volumeReferences(pod!.spec), ...environmentReferences(container)]
}

const createdWithReferences = always({
  id: "kubelet.container-waits-for-references", needs,
  says: "a container is created only after the ConfigMaps, Secrets and keys that it requires have existed",
  each: "container.created", while: ({ name, podUid }, { now }) => neededBy(now.pods.known(podUid), name).length > 0,
  check: ({ name, podUid }, { now }) => {
    const pod = now.pods.known(podUid)!
    const never = neededBy(pod, name).filter((one) => !outcomesOf(now, pod.metadata.namespace, one).includes(undefined))
    return never.length === 0
      || `created container ${name} of pod ${pod.metadata.name}; expected: ${missingReference(now, pod, never)}`
  }
})

const misconfigured = (pod: Pod): ReadonlyArray<ContainerStatus> =>
  statusesOf(pod).filter(({ name, state }) => state.waiting?.reason === "CreateContainerConfigError"
    && !isForbiddenRoot(pod.spec, containerNamed(pod.spec, name)!))

const reportsTrueCause = withTraits(ofPostedPods({
  id: "kubelet.config-error-names-reference", needs,
  says: "a CreateContainerConfigError names a required object or key that was missing, or an unsynced cache",
  while: (pod) => misconfigured(pod).length > 0,
  check: (pod, { now }) => {
    const { metadata: { namespace }, spec } = pod
    const wrong = misconfigured(pod).find(({ name, state }) => {
      const { message = "" } = state.waiting!
      // A kubelet gives this reason to every failure to prepare a container, such as of a call or a file.
      if (!/^(configmap|secret|couldn't find key) /.test(message)) return false
      return !message.startsWith("failed to sync ") && !environmentReferences(containerNamed(spec, name)!).some((one) =>
        [problemWith(one, namespace, undefined), ...outcomesOf(now, namespace, one)].includes(message))
    })
    return wrong === undefined || `with a wrong message for container ${wrong.name}: ${wrong.state.waiting!.message}`
  }
}), {
  trust: { unchecked: "that its cache of a ConfigMap or Secret failed to sync: that message is accepted as it is; "
    + "that it posted a status: it must report every successful write" }
})

export const references: ReadonlyArray<Property> = [
  createdWithReferences, reportsTrueCause,
  sometimes({ id: "kubelet.started-after-config-error", says: "a container starts after a CreateContainerConfigError",
    each: "pods.updated", while: (pod, { previous }) => misconfigured(previous).some(({ name }) =>
      statusesOf(pod).some((one) => one.name === name && one.state.running !== undefined)) })
]
