/** What the suites of the workload controllers share. Every workload of a case is named "web". */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  after,
  create,
  type Fields,
  held,
  nthPod,
  patch,
  podsOf,
  remove,
  strategic,
  workload
} from "#properties/harness/engine/generators/sessions/steps.ts"
import type { EndState, Situation, Write } from "#properties/harness/engine/suite/case.ts"
import { missedDeletion } from "#properties/harness/engine/suite/components/shared/missed-deletion.ts"
import {
  change,
  controllerManager,
  counted,
  disown,
  gated,
  podOf,
  removeNow,
  setReady,
  slowToStop
} from "#properties/harness/engine/suite/objects.ts"
import { expiredWatch, heldWatch } from "#properties/harness/engine/suite/watch-faults.ts"

export const webPod = (name: string, spec?: Fields, metadata?: Fields): SessionStep =>
  podOf("web", name, spec, metadata)
export const webPods = podsOf("web")

export const createWorkload = (resource: string, spec: Fields = {}, podSpec?: Fields): SessionStep =>
  create(resource, workload("web", spec, podSpec))

export const setImage = (resource: string, image: string): SessionStep =>
  patch(resource, "web", { spec: { template: { spec: { containers: [{ name: "main", image }] } } } }, strategic)

export const withImage = (count: number, image: string): ReadonlyArray<EndState> =>
  counted("pods", count, { spec: { containers: [{ image }] } })

/** An image that no registry has, so that its pods never become ready. */
export const brokenImage = "missing/web:2"

export const creates = { verb: "create", resource: "pods", does: "creates a pod" } as const
export const deletes = { verb: "delete", resource: "pods", does: "deletes a pod" } as const
export const reports = (resource: string): Write => ({
  verb: "update",
  resource: `${resource}/status`,
  does: "reports the status"
})

export interface Workload {
  /** "ReplicaSet". */
  readonly kind: string
  readonly resource: string
  readonly creation: (podSpec?: Fields) => SessionStep
}

/** A controller that keeps its expectations by name would wait for the pods of the first workload. */
export const earlyNamesakesOf = ({ creation, kind, resource }: Workload): ReadonlyArray<Situation> => {
  const name = `A ${kind} is replaced by a namesake before the watch shows its pods`
  const when = [creation(), after(2_000, remove(resource, "web", { propagationPolicy: "Background" })), creation()]
  const latePods = heldWatch(controllerManager, "pods", 10_000)
  const lostEvents = { ...expiredWatch(controllerManager, resource), at_ms: 1_500 }
  return [
    { name, given: [], when, faults: [latePods] },
    { name: `${name}, and its own watch expires`, given: [], when, faults: [latePods, lostEvents] }
  ]
}

/** The changes of the workload itself and of its pods, which every workload controller watches. */
export const lifeOf = ({ creation, kind, resource }: Workload): ReadonlyArray<Situation> => {
  const given = [creation()]
  const readyFirst = [creation(gated()), after(4_000, webPods), setReady(nthPod(0), true)]
  return [
    ...["Background", "Foreground", "Orphan"].map((propagationPolicy) => ({
      name: `A ${kind} is deleted with the policy ${propagationPolicy}`,
      given,
      when: [remove(resource, "web", { propagationPolicy })]
    })),
    {
      name: `A ${kind} is replaced by a namesake`,
      given,
      when: [remove(resource, "web", { propagationPolicy: "Background" }), creation()]
    },
    {
      name: `A ${kind} is replaced by a namesake that adopts what it left`,
      given: [...given, after(4_000, remove(resource, "web", { propagationPolicy: "Orphan" }))],
      when: [after(4_000, creation())]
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
      given: [
        ...given,
        patch(resource, "web", { metadata: held }),
        after(4_000, remove(resource, "web", { propagationPolicy: "Background" }))
      ],
      when: [after(4_000, webPods), removeNow("pods", nthPod(0))]
    },
    { name: "A pod is deleted gracefully", given: [creation(slowToStop)], when: [webPods, remove("pods", nthPod(0))] },
    { name: "A pod is deleted at once", given, when: [webPods, removeNow("pods", nthPod(0))] },
    {
      name: "A pod loses its owner reference and its labels in one update",
      given,
      when: [webPods, disown("pods", nthPod(0))]
    },
    { name: "A pod becomes ready", given: [creation(gated())], when: [webPods, setReady(nthPod(0), true)] },
    { name: "A pod stops being ready", given: readyFirst, when: [after(4_000, setReady(nthPod(0), false))] },
    {
      name: "A pod fails",
      given,
      when: [webPods, change("pods", nthPod(0), { activeDeadlineSeconds: 1 })],
      lasts_ms: 10_000
    }
  ]
}
