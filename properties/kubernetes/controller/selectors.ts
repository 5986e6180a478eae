/**
 * Checks pod ownership from committed objects alone. A controller adopts the orphans that its
 * selector matches and releases the pods that no longer match.
 *
 * Exemptions: a terminating or finished pod is not adopted, and two controllers that select one pod compete for it.
 * Source: pkg/controller/controller_ref_manager.go (ClaimObject), v1.36; invariants 74, 75, 81.
 */
import { isFinished, type Job } from "#model/controllers/job/laws.ts"
import { isExternallyManaged } from "#model/controllers/job/pods.ts"
import { controllerOf } from "#model/controller.ts"
import { ownerSelects } from "#model/controller/owner-selector.ts"
import type { Line } from "#model/events.ts"
import { componentsIn } from "#model/events/replaceable.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { isActive } from "#model/pod/phase.ts"
import { workloadStatus } from "#properties/framework/foreign-writes.ts"
import type { History } from "#properties/framework/history.ts"
import {
  about, alsoReading, eventually, isViolation, type MonitorResult, needing, type Property, type Violation
} from "#properties/framework/property.ts"

type Started = Extract<Line["event"], { readonly type: "run.started" }>

interface Selecting {
  readonly kind: string
  readonly metadata: ApiObject["metadata"]
  readonly spec: { readonly selector?: ReplicaSet["spec"]["selector"] }
}
const adopters = ["replicasets", "statefulsets", "daemonsets", "jobs"] as const

/** False if the run leaves out the controller of this kind of owner. */
const hasController = ({ controllers, replaced }: Started, { kind }: Selecting): boolean => {
  const name = `${kind.toLowerCase()}-controller`
  return controllers === undefined
    || [...controllers, ...componentsIn(replaced)].some((one) => one === name || one === "controller-manager")
}

/** The Job controller does not sync a Job that is finished or has another manager. */
const isSynced = (owner: Selecting): boolean =>
  owner.kind !== "Job" || !(isFinished(owner as Job) || isExternallyManaged(owner as Job))
/** A StatefulSet adopts only pods that are named after it and an ordinal (isMemberOf). */
const mayAdopt = (owner: Selecting, { metadata: { name } }: ApiObject): boolean => isSynced(owner)
  && (owner.kind !== "StatefulSet" || name.replace(/-\d+$/, "/") === `${owner.metadata.name}/`)

const ownershipMatches = (history: History) => {
  const wrong = (
    objects: ReadonlyArray<ApiObject>, owners: ReadonlyArray<Selecting>, canBeAdopted: (object: ApiObject) => boolean
  ): Violation | number => {
    let held = 0
    const byUid = new Map(owners.map((owner) => [owner.metadata.uid, owner]))
    for (const object of objects) {
      if (!canBeAdopted(object)) continue
      const { name, namespace } = object.metadata
      const reference = controllerOf(object)
      const owner = byUid.get(reference?.uid ?? "")
      if (owner !== undefined) {
        if (!ownerSelects(owner.spec.selector, object) && isSynced(owner)) {
          return about([object, owner], `${name} is controlled by ${reference!.name}, whose selector does not match it`)
        }
        held++
      } else if (reference === undefined) {
        const [one] = owners.filter((other) => other.metadata.namespace === namespace
          && ownerSelects(other.spec.selector, object) && mayAdopt(other, object))
        if (one !== undefined) return about([object, one],
          `${name} has no controller, although ${one.metadata.name} selects it`)
      }
    }
    return held
  }
  let run: Started | undefined
  const live = (owners: ReadonlyArray<Selecting>): ReadonlyArray<Selecting> => owners.filter((owner) =>
    owner.metadata.deletionTimestamp === undefined && (run === undefined || hasController(run, owner)))
  return {
    line: ({ event }: Line): void => {
      if (event.type === "run.started") run = event
    },
    holds: (): MonitorResult => {
      const { now } = history
      const sets = live(adopters.flatMap((resource) => now[resource].all() as unknown as ReadonlyArray<Selecting>))
      const pods = wrong(now.pods.all(), sets, (pod) => isActive(pod as Pod))
      if (isViolation(pods)) return pods
      const ofDeployments = wrong(now.replicasets.all(), live(now.deployments.all() as ReadonlyArray<Selecting>),
        ({ metadata }) => metadata.deletionTimestamp === undefined)
      return isViolation(ofDeployments) ? ofDeployments : pods + ofDeployments
    }
  }
}

export const ownershipMatchesSelector: Property =
  needing(["pods", "replicasets"], alsoReading(["deployments", ...adopters], eventually(
    "controller.ownership-matches-selector",
    "at quiescence every selected object has a controller, and every controlled object matches its controller's "
    + "selector", [81], ownershipMatches, ["object.", "run.started"], {
      releasedBy: workloadStatus,
      alsoAbout: ["replicaset-controller"]
    })))
