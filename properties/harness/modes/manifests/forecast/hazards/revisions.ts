/** The hazard that a replacement runs something else than the pod that it replaces. */
import { type ApiObject, isKind } from "#model/kinds.ts"
import type { Container, Pod } from "#model/objects/pod.ts"
import { isReady } from "#model/objects/pod/phase.ts"
import { belongsToNode } from "#model/events/snapshot.ts"
import { hasTemplate } from "#properties/application/diagnosis/creation.ts"
import { throughOperator } from "#properties/application/forecast/operators.ts"
import { renewalOf } from "#properties/application/forecast/platforms.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"
import type { Hazard, Risks, PlannedUpgrade } from "#harness/modes/manifests/forecast/hazards/hazard.ts"

/** A container of the workload's template whose image none of the pods has. */
const newContainer = (workload: ApiObject, pods: ReadonlyArray<Pod>): Container | undefined => {
  const containers = hasTemplate(workload) ? (workload.spec.template.spec?.containers ?? []) : []
  const images = new Set(pods.flatMap(({ spec }) => spec.containers.map(({ image }) => image)))
  return (containers as ReadonlyArray<Container>).find(({ image }) => !images.has(image))
}

/** Why the template is not rolled out. Undefined if a pod of that template exists, or none will be made. */
const whyNotRolledOut = (
  workload: ApiObject,
  pods: ReadonlyArray<Pod>,
  { state, step }: PlannedUpgrade
): string | undefined => {
  const onDelete = "Its updateStrategy is OnDelete"
  if (isKind(workload, "StatefulSet")) {
    const { updatedReplicas = 0 } = workload.status
    return workload.spec.updateStrategy?.type === "OnDelete" && updatedReplicas === 0 ? onDelete : undefined
  }
  if (isKind(workload, "DaemonSet")) {
    const keepsPods = pods.every(({ spec }) => renewalOf(state.get("nodes", "", spec.nodeName!), step) === "reboot")
    const isOutdated = workload.spec.updateStrategy?.type === "OnDelete" && !workload.status.updatedNumberScheduled
    return isOutdated && !keepsPods ? onDelete : undefined
  }
  const keepsOldPods = isKind(workload, "ReplicaSet") || isKind(workload, "ReplicationController")
  return keepsOldPods && newContainer(workload, pods) ? `A ${workload.kind} does not update its pods` : undefined
}

/** Each pull of such an image may give another program. */
const hasMovingTag = ({ image = "", imagePullPolicy }: Container): boolean =>
  imagePullPolicy !== "Never" && /(?:^|\/)[^/:@]+(?::latest)?$/.test(image)

export const revisionHazards = (upgrade: PlannedUpgrade): Risks => {
  const { pods, state } = upgrade
  return [...Map.groupBy(pods.filter(isReady), (pod) => state.rootOf(pod))].flatMap(([workload, own]): Risks => {
    const [pod] = own as [Pod]
    const subject = nameOf(workload)
    const why = whyNotRolledOut(workload, own, upgrade)
    if (why === undefined) {
      const isMoving = workload !== pod && !belongsToNode(pod) && pod.spec.containers.some(hasMovingTag)
      return isMoving
        ? [{ subject, assumed: "the tag latest still names a working image when these pull it again" }]
        : []
    }
    const image = newContainer(workload, own)?.image
    const revision = image === undefined ? "a newer revision" : `a newer revision with the image ${image}`
    const hazard: Hazard = {
      subject,
      claim: "app.replicas-ready",
      reason: "new-revision",
      cause: `${why}, so the upgrade replaces each pod with one of ${revision}, which no pod runs yet.`,
      dependsOn: { what: "whether that revision works", check: "Delete one of the pods, and watch its replacement." },
      remedy: "Roll the revision out, or back, before the upgrade."
    }
    return [throughOperator(hazard, pod, state)]
  })
}
