/** The changes of a workload and of its pods, which every workload controller watches. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { after, type Fields, held, nthPod, patch, remove, type Steps } from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import { missedDeletion } from "#properties/cases/components/shared/missed-deletion.ts"
import {
  checksOf,
  creations,
  livePods,
  reportsReady,
  webPods,
  withoutOwner,
  type Workload
} from "#properties/cases/components/shared/workloads.ts"
import {
  change,
  controllerManager,
  counted,
  disown,
  gated,
  removeNow,
  setReady,
  slowToStop
} from "#properties/cases/objects.ts"
import { atLeast, createdBefore, createdSince, unlessDefect } from "#properties/cases/outcomes.ts"
import { expiredWatch, heldWatch } from "#properties/cases/watch-faults.ts"

/** A controller that keeps its expectations by name would wait for the pods of the first workload. */
export const earlyNamesakesOf = (owner: Workload): ReadonlyArray<Situation> => {
  const { creation, kind, resource } = owner
  const name = `A ${kind} is replaced by a namesake before the watch shows its pods`
  const when = [creation(), after(2_000, remove(resource, "web", { propagationPolicy: "Background" })), creation()]
  const latePods = heldWatch(controllerManager, "pods", 10_000)
  const lostEvents = { ...expiredWatch(controllerManager, resource), at_ms: 1_500 }
  const ends = [...livePods(2), ...reportsReady(owner, 2)]
  return [
    { name, checks: ["common.sync/uid"], given: [], when, faults: [latePods], ends },
    {
      name: `${name}, and its own watch expires`,
      checks: ["common.watch/replaced", "common.sync/uid"],
      given: [],
      when,
      faults: [latePods, lostEvents],
      ends: unlessDefect("recreated-owner-missed", ends)
    }
  ]
}

const lossWhileDeleted = (owner: Workload): Pick<Situation, "ends" | "needsNoWork"> => {
  // A Deployment's ReplicaSet is not being deleted, and so replaces the pod.
  if (owner.kind === "Deployment") return { needsNoWork: true, ends: reportsReady(owner, 2) }
  // The DaemonSet controller does not sync a DaemonSet that is being deleted.
  if (owner.kind === "DaemonSet") return { needsNoWork: true, ends: creations("pods", 0) }
  return { ends: [...creations("pods", 0), ...reportsReady(owner, 1)] }
}

const deletionsOf = (owner: Workload): ReadonlyArray<Situation> => {
  const { creation, kind, resource } = owner
  const given = [creation()]
  return [
    ...["Background", "Foreground", "Orphan"].map((propagationPolicy): Situation => ({
      name: `A ${kind} is deleted with the policy ${propagationPolicy}`,
      checks: ["common.gone/dependents", ...checksOf(owner, "ownerReference")],
      given,
      when: [remove(resource, "web", { propagationPolicy })],
      needsNoWork: true,
      ends: [...counted(resource, 0), ...counted("pods", propagationPolicy === "Orphan" ? 2 : 0)]
    })),
    {
      name: `A ${kind} is replaced by a namesake`,
      checks: ["common.gone/namesake", ...checksOf(owner, "creation")],
      given,
      when: [remove(resource, "web", { propagationPolicy: "Background" }), creation()],
      ends: [...createdSince(livePods(2)), ...reportsReady(owner, 2)]
    },
    {
      name: `A ${kind} is replaced by a namesake that adopts what it left`,
      checks: ["common.adopt/orphan", ...checksOf(owner, "adoption")],
      given: [...given, after(8_000, remove(resource, "web", { propagationPolicy: "Orphan" }))],
      when: [after(4_000, creation())],
      ends: [...createdBefore(livePods(2)), ...reportsReady(owner, 2)]
    },
    missedDeletion({
      says: `A ${kind}`,
      resource,
      name: "web",
      given,
      dependents: ["pods", "replicasets.apps", "controllerrevisions.apps"]
    }),
    {
      name: `A ${kind} that is being deleted loses a pod`,
      checks: [...checksOf(owner, "terminatingOwner"), "common.gone/terminating"],
      given: [
        ...given,
        patch(resource, "web", { metadata: held }),
        after(8_000, remove(resource, "web", { propagationPolicy: "Background" }))
      ],
      when: [after(8_000, webPods), removeNow("pods", nthPod(0))],
      ...lossWhileDeleted(owner)
    }
  ]
}

/** Only the first pod is ready, so the status shows whether the controller has noticed its loss. */
const podChangesOf = (owner: Workload): ReadonlyArray<Situation> => {
  const { creation, kind } = owner
  const firstReady = (podSpec?: Fields): Steps => [
    creation(gated(podSpec)),
    after(8_000, webPods),
    setReady(nthPod(0), true)
  ]
  const losing = (name: string, step: SessionStep): Situation => ({
    name,
    checks: checksOf(owner, "podSync"),
    given: firstReady(),
    when: [after(4_000, step)],
    ends: [...livePods(2), ...createdSince(livePods(1)), ...reportsReady(owner, 0)]
  })
  return [
    { ...losing("A pod is deleted gracefully", remove("pods", nthPod(0))), given: firstReady(slowToStop) },
    losing("A pod is deleted at once", removeNow("pods", nthPod(0))),
    {
      ...losing("A pod loses its owner reference and its labels in one update", disown("pods", nthPod(0))),
      // The pod keeps the name that a StatefulSet needs for its replacement.
      ends: [...livePods(kind === "StatefulSet" ? 1 : 2), ...withoutOwner("pods", 1), ...reportsReady(owner, 0)]
    },
    {
      name: "A pod becomes ready",
      checks: checksOf(owner, "podSync", "readyCount"),
      given: [creation(gated())],
      when: [webPods, setReady(nthPod(0), true)],
      ends: [...livePods(2), ...reportsReady(owner, 1)]
    },
    {
      ...losing("A pod stops being ready", setReady(nthPod(0), false)),
      ends: [...atLeast(createdBefore(livePods(1))), ...reportsReady(owner, 0)]
    },
    {
      ...losing("A pod fails", change("pods", nthPod(0), { activeDeadlineSeconds: 1 })),
      checks: checksOf(owner, "finishedPod", "podSync"),
      lasts_ms: 10_000
    }
  ]
}

export const lifeOf = (owner: Workload): ReadonlyArray<Situation> => [...deletionsOf(owner), ...podChangesOf(owner)]
