/** The hazards that can keep a replacement from starting, although the pod of the snapshot runs. */
import { enforcedViolationOf } from "#impl/api-server/admission/pod-security.ts"
import { belongsToNode } from "#model/events/snapshot.ts"
import { isKind, keyOf } from "#model/kinds.ts"
import type { Node } from "#model/objects/node.ts"
import type { Container, Pod } from "#model/objects/pod.ts"
import { isReady } from "#model/objects/pod/phase.ts"
import { containersOf } from "#model/objects/pod/roles.ts"
import { selectsNode } from "#model/scheduler/fit.ts"
import { throughOperator } from "#properties/application/forecast/operators.ts"
import { reaches, volumesOf } from "#properties/application/forecast/placement.ts"
import { platformOf, poolOf, renewalOf } from "#properties/application/forecast/platforms.ts"
import { workloadOf } from "#properties/application/forecast/workloads.ts"
import type { Hazard, Risks, PlannedUpgrade } from "#harness/modes/manifests/forecast/hazards/hazard.ts"

/** Kubernetes, a cloud or a driver sets these on each node, with values that differ within a pool. */
const automaticLabel =
  /^(?:[^/]*\.)?(?:kubernetes\.io|k8s\.io|x-k8s\.io|amazonaws\.com|k8s\.aws|google\.com|gke\.io|azure\.com)\/|topology/
/** A role is under kubernetes.io too, but people set it. */
const roleLabel = /^node-role\.kubernetes\.io\//

/** The labels of the node that its pool does not seem to give a new one. */
const lostLabels = (node: Node, pool: ReadonlyArray<Node>, { step }: PlannedUpgrade): ReadonlyArray<string> => {
  const { labelSetting, versionLabels = [] } = platformOf(node, step.platform)
  if (labelSetting === undefined) return []
  const { labels = {}, name } = node.metadata
  return Object.keys(labels).filter((key) => {
    if (versionLabels.includes(key)) return true
    if ((automaticLabel.test(key) && !roleLabel.test(key)) || labels[key] === name) return false
    return pool.some(({ metadata }) => metadata.labels?.[key] !== labels[key])
  })
}

const ofLabels = (upgrade: PlannedUpgrade): Risks => {
  const { nodes, pods, state, step } = upgrade
  const pools = Map.groupBy(state.all("nodes"), (node) => poolOf(node, step.platform))
  const lost = new Map(
    nodes.map((node) => [keyOf(node), lostLabels(node, pools.get(poolOf(node, step.platform))!, upgrade)])
  )
  const without = (node: Node, keys: ReadonlyArray<string>): Node => {
    const labels = Object.entries(node.metadata.labels ?? {}).filter(([key]) => !keys.includes(key))
    return { ...node, metadata: { ...node.metadata, labels: Object.fromEntries(labels) } }
  }
  const renewed = state.all("nodes").map((node) => without(node, lost.get(keyOf(node)) ?? []))
  return pods.flatMap((pod): Risks => {
    const node = state.get("nodes", "", pod.spec.nodeName!)!
    const keys = lost.get(keyOf(node))!
    if (keys.length === 0) return []
    const source = belongsToNode(pod) ? { ...pod, spec: { ...pod.spec, affinity: {} } } : pod
    const fits = (candidate: Node): boolean =>
      selectsNode(source, candidate) && volumesOf(pod, state).every(([, volume]) => reaches(candidate, volume))
    if (!fits(node) || renewed.some(fits)) return []
    const key = keys.find((candidate) => !fits(without(node, [candidate]))) ?? keys[0]!
    return [
      {
        subject: workloadOf(pod, state),
        claim: "app.pod-scheduled",
        reason: "label",
        cause: `It needs the node label ${key}=${node.metadata.labels![key]}, which a new node of the pool will lack.`,
        dependsOn: {
          what: "whether a controller sets that label again",
          check: `Look for it in ${upgrade.platformOf(pod).labelSetting}.`
        },
        remedy: "Select the nodes by a label that their pool gives them."
      }
    ]
  })
}

/** The images that some kubelet of the snapshot has failed to pull. */
const failingImages = ({ loaded }: PlannedUpgrade): ReadonlySet<string | undefined> => {
  const pods = loaded.topology.snapshot.objects.filter((object) => isKind(object, "Pod"))
  return new Set(
    pods.flatMap(({ spec, status }) =>
      [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])]
        .filter(({ state }) => ["ErrImagePull", "ImagePullBackOff"].includes(state?.waiting?.reason ?? ""))
        .map(({ name }) => containersOf(spec).find((container) => container.name === name)?.image)
    )
  )
}

const lacksPullSecrets = ({ metadata: { namespace }, spec }: Pod, { loaded, state }: PlannedUpgrade): boolean => {
  const { imagePullSecrets = [] } = spec
  if (imagePullSecrets.length === 0 || !loaded.topology.snapshot.complete.includes(`secrets/${namespace}`)) return false
  return imagePullSecrets.every(({ name = "" }) => state.get("secrets", namespace, name) === undefined)
}

const ofImages = (upgrade: PlannedUpgrade): Risks => {
  const { pods, state, step } = upgrade
  const failing = failingImages(upgrade)
  return pods.filter(isReady).flatMap((pod): Risks => {
    const keepsImages = renewalOf(state.get("nodes", "", pod.spec.nodeName!), step) === "reboot"
    const lacksSecrets = !keepsImages && lacksPullSecrets(pod, upgrade)
    const whyUnpulled = ({ image, imagePullPolicy }: Container): string | undefined => {
      if (imagePullPolicy === "Never") return keepsImages ? undefined : "its imagePullPolicy is Never"
      if (failing.has(image)) return "another pod fails to pull it"
      return lacksSecrets ? `its imagePullSecret ${pod.spec.imagePullSecrets![0]!.name} does not exist` : undefined
    }
    const container = containersOf(pod.spec).find(whyUnpulled)
    if (container === undefined || (belongsToNode(pod) && keepsImages)) return []
    const why = whyUnpulled(container)
    return [
      {
        subject: workloadOf(pod, state),
        claim: "app.replicas-ready",
        reason: "image",
        cause: `Its image ${container.image} is on the old node's disk, and ${why}.`,
        dependsOn: { what: "whether another node gets that image", check: "Start a pod with it on a new node." },
        remedy: "Make sure that a new node can pull the image."
      }
    ]
  })
}

/** Admission checks only new pods, so a pod that is older than its namespace's label keeps running. */
const ofPodSecurity = ({ loaded, pods, state }: PlannedUpgrade): Risks => {
  const namespaces = new Map(
    loaded.topology.snapshot.objects.filter((object) => isKind(object, "Namespace")).map((one) => [keyOf(one), one])
  )
  const isStatic = ({ metadata }: Pod): boolean => metadata.ownerReferences?.[0]?.kind === "Node"
  return pods.flatMap((pod): Risks => {
    const namespace = namespaces.get(pod.metadata.namespace)
    if (namespace === undefined || isStatic(pod) || pod.metadata.ownerReferences === undefined) return []
    const labels = state.network.namespaceLabels(pod.metadata.namespace)
    const violation = enforcedViolationOf(pod, { ...namespace, metadata: { ...namespace.metadata, labels } })
    if (violation === undefined) return []
    const hazard: Hazard = {
      subject: workloadOf(pod, state),
      claim: "app.replicas-ready",
      reason: "pod-security",
      cause: `Its namespace refuses a new pod that is like the running one, which violates ${violation}.`,
      dependsOn: {
        what: "whether the API server exempts the pod from Pod Security",
        check: "Create a copy of the pod with kubectl create --dry-run=server."
      },
      remedy: "Change the pod's securityContext, or the namespace's label pod-security.kubernetes.io/enforce."
    }
    return [throughOperator(hazard, pod, state)]
  })
}

export const newNodeHazards = (upgrade: PlannedUpgrade): Risks =>
  [ofLabels, ofImages, ofPodSecurity].flatMap((find) => find(upgrade))
