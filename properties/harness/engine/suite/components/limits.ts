/** The cases of the controllers that count pods: those of PDBs, quotas and HPAs. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  after,
  container,
  create,
  evict,
  type Fields,
  get,
  held,
  labelled,
  named,
  podSpecWith,
  remove,
  type Steps,
  workload
} from "#properties/harness/engine/generators/sessions/steps.ts"
import type { EndState, Situation, Suite } from "#properties/harness/engine/suite/case.ts"
import { createWorkload, reports, webPod } from "#properties/harness/engine/suite/components/shared/workloads.ts"
import {
  change,
  controllerManager,
  counted,
  gated,
  manual,
  own,
  podOf,
  relabel,
  removeNow,
  setReady
} from "#properties/harness/engine/suite/objects.ts"
import { relisted_ms } from "#properties/harness/engine/suite/watch-faults.ts"
import {
  addedAndReplaced,
  allChangesOf,
  patched,
  replaced,
  type WatchedObject
} from "#properties/harness/engine/suite/watched-objects.ts"

const budgets = "poddisruptionbudgets"
const budget = (spec: Fields = { minAvailable: 1 }): SessionStep =>
  create(budgets, named("web", { spec: { selector: { matchLabels: labelled("web") }, ...spec } }))
const twoPods = [webPod("first"), webPod("second")]
const guarded = [budget(), ...twoPods]
const allowing = (disruptionsAllowed: number): ReadonlyArray<EndState> =>
  counted(budgets, 1, { status: { disruptionsAllowed } })

/** The changes of a workload whose scale the PDB needs. A finalizer keeps its pods after it is gone. */
const changesOfOwner = (kind: string, resource: string): ReadonlyArray<Situation> => {
  const owner = (replicas: number): SessionStep => create(resource, workload("web", { replicas }, podSpecWith(), held))
  const relative = budget({ maxUnavailable: 1 })
  const given = [relative, owner(2)]
  const deletion = remove(resource, "web", { propagationPolicy: "Background" })
  const expecting = (expectedPods: number): ReadonlyArray<EndState> => counted(budgets, 1, { status: { expectedPods } })
  return [
    { name: `A ${kind} is added under a PDB`, given: [relative], when: [owner(2)], ends: expecting(2) },
    {
      name: `A ${kind} under a PDB is scaled`,
      given,
      when: [change(resource, "web", { replicas: 3 })],
      ends: expecting(3)
    },
    {
      name: `A ${kind} is deleted, and a minute later its PDB changes`,
      given,
      when: [deletion, after(relisted_ms, change(budgets, "web", { maxUnavailable: 2 }))],
      ends: allowing(0)
    },
    { name: `A ${kind} under a PDB is replaced by a namesake`, given, when: [deletion, owner(3)], ends: allowing(0) }
  ]
}

export const disruptionSuite: Suite = {
  component: "disruption-controller",
  prefix: "budget",
  process: controllerManager,
  subject: budgets,
  groups: {
    budgets: Object.entries<Fields>({
      "minAvailable 50%": { minAvailable: "50%" },
      "maxUnavailable 1": { maxUnavailable: 1 },
      "maxUnavailable 1%": { maxUnavailable: "1%" }
    }).map(([says, spec]) => ({
      name: `A PDB with ${says} guards three pods of a Deployment`,
      given: [budget(spec), createWorkload("deployments", { replicas: 3 })],
      lasts_ms: 6_000,
      ends: allowing(1)
    })),
    watches: [
      { name: "A PDB is added", given: twoPods, when: [budget()], writes: [reports(budgets)], ends: allowing(1) },
      {
        name: "A PDB's minimum changes",
        given: guarded,
        when: [change(budgets, "web", { minAvailable: 2 })],
        ends: allowing(0)
      },
      {
        name: "A PDB is replaced by a namesake",
        given: guarded,
        when: [remove(budgets, "web"), budget()],
        ends: allowing(1)
      },
      {
        name: "A PDB is deleted, and then one of its pods",
        given: guarded,
        when: [remove(budgets, "web"), after(6_000, removeNow("pods", "first"))]
      },
      ...changesOfOwner("ReplicaSet", "replicasets"),
      ...changesOfOwner("Deployment", "deployments"),
      { name: "A pod is added", given: guarded, when: [webPod("third", manual())] },
      {
        name: "A pod becomes ready",
        given: [...guarded, webPod("third", gated())],
        when: [setReady("third", true)],
        ends: allowing(2)
      },
      {
        name: "A pod comes under the PDB",
        given: [...guarded, podOf("other", "third")],
        when: [relabel("pods", "third", labelled("web"))],
        ends: allowing(2)
      },
      { name: "A pod leaves the PDB", given: guarded, when: [relabel("pods", "first", labelled("other"))] },
      { name: "A pod is evicted", given: guarded, when: [evict("first")], ends: allowing(0) },
      { name: "A pod is deleted", given: guarded, when: [removeNow("pods", "first")], ends: allowing(0) },
      { ...replaced({ says: "A pod", given: guarded, creation: webPod("third") }), ends: allowing(2) }
    ]
  }
}

const quotas = "resourcequotas"
const quota = create(quotas, named("all", { spec: { hard: { pods: "5", services: "2", "count/configmaps": "5" } } }))
/** The controller counts these objects itself. After a charge by admission, a release may wait for the resync. */
const limiting = (...objects: Steps): Steps => [...objects, after(2_000, quota)]
const limited = limiting(...twoPods)
const using = (used: Fields): ReadonlyArray<EndState> => counted(quotas, 1, { status: { used } })
const service = create("services", named("web", { spec: { ports: [{ port: 80 }] } }))

/** Admission refuses an object until the quota has a status. */
const counting = [quota, after(2_000, get(quotas, "all"))]
const settings: WatchedObject = {
  says: "A ConfigMap",
  given: counting,
  creation: create("configmaps", named("settings"))
}

export const quotaSuite: Suite = {
  component: "resourcequota-controller",
  prefix: "quota",
  process: controllerManager,
  subject: quotas,
  groups: {
    watches: [
      {
        name: "A quota is added",
        given: twoPods,
        when: [quota],
        writes: [reports(quotas)],
        ends: using({ pods: "2" })
      },
      { name: "A quota's limit changes", given: limited, when: [change(quotas, "all", { hard: { pods: "1" } })] },
      {
        name: "A quota is replaced by a namesake",
        given: limited,
        when: [remove(quotas, "all"), quota],
        ends: using({ pods: "2" })
      },
      {
        name: "A pod ends",
        given: limited,
        when: [change("pods", "first", { activeDeadlineSeconds: 1 })],
        lasts_ms: 8_000,
        ends: using({ pods: "1" })
      },
      { name: "A pod is deleted", given: limited, when: [removeNow("pods", "first")], ends: using({ pods: "1" }) },
      {
        name: "A ConfigMap is deleted",
        given: limiting(create("configmaps", named("settings"))),
        when: [remove("configmaps", "settings")]
      },
      {
        name: "A quota that another quota counts is deleted",
        given: [quota, after(2_000, create(quotas, named("quotas", { spec: { hard: { resourcequotas: "5" } } })))],
        when: [remove(quotas, "all")],
        ends: using({ resourcequotas: "1" })
      },
      {
        name: "A Service is deleted",
        given: limiting(service),
        when: [remove("services", "web")],
        ends: using({ services: "0" })
      },
      ...addedAndReplaced({ says: "A pod", given: counting, creation: webPod("first") }),
      ...addedAndReplaced(settings),
      patched(settings, "changes", { data: { key: "value" } })
    ]
  }
}

const autoscalers = "horizontalpodautoscalers"
const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" }
const autoscaler = (spec: Fields): SessionStep =>
  create(autoscalers, named("web", { spec: { scaleTargetRef, ...spec } }))
const requesting = podSpecWith({}, container({ resources: { requests: { cpu: "100m" } } }))
const target = createWorkload("deployments", { replicas: 2 }, requesting)
const scaledTo = (replicas: number): ReadonlyArray<EndState> => counted("deployments", 1, { spec: { replicas } })

const ranging = autoscaler({
  minReplicas: 1,
  maxReplicas: 4,
  behavior: { scaleDown: { stabilizationWindowSeconds: 0 } }
})
/** The controller cannot compute a utilization while the target's selector matches this pod. */
const withoutRequest: WatchedObject = {
  says: "A pod without a CPU request",
  given: [target, ranging],
  creation: webPod("bare"),
  lasts_ms: relisted_ms + 20_000
}

const group = own("widgets.plimsoll.test")
const version = {
  name: "v1",
  served: true,
  storage: true,
  schema: { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } },
  subresources: { scale: { specReplicasPath: ".spec.replicas", statusReplicasPath: ".status.replicas" } }
}
const widgets = { group, scope: "Namespaced", names: { plural: own("widgets"), kind: "Widget" }, versions: [version] }
const definition: WatchedObject = {
  says: "The CRD of an HPA's missing target",
  given: [autoscaler({ scaleTargetRef: { apiVersion: `${group}/v1`, kind: "Widget", name: "web" }, maxReplicas: 2 })],
  creation: create("customresourcedefinitions", named(`${widgets.names.plural}.${group}`, { spec: widgets })),
  hasFinalizer: true,
  lasts_ms: 20_000
}

export const autoscalerSuite: Suite = {
  component: "horizontal-pod-autoscaler-controller",
  prefix: "hpa",
  process: controllerManager,
  subject: autoscalers,
  groups: {
    watches: [
      {
        name: "An HPA whose minimum exceeds its target's replicas is added",
        given: [target],
        when: [autoscaler({ minReplicas: 3, maxReplicas: 3 })],
        writes: [{ verb: "update", resource: "deployments/scale", does: "scales a Deployment" }],
        lasts_ms: 20_000,
        ends: scaledTo(3)
      },
      {
        name: "An HPA's maximum falls below its target's replicas",
        given: [target, autoscaler({ minReplicas: 2, maxReplicas: 2 })],
        when: [change(autoscalers, "web", { minReplicas: 1, maxReplicas: 1 })],
        ends: scaledTo(1)
      },
      {
        name: "An HPA is deleted, and its target is scaled",
        given: [target, autoscaler({ minReplicas: 2, maxReplicas: 2 })],
        when: [remove(autoscalers, "web"), after(relisted_ms, change("deployments", "web", { replicas: 3 }))],
        lasts_ms: 20_000,
        ends: scaledTo(3)
      },
      replaced({ says: "An HPA", given: [target], creation: ranging, lasts_ms: 20_000 }),
      ...allChangesOf(
        withoutRequest,
        "leaves the target's selector and returns",
        { metadata: { labels: labelled("other") } },
        { metadata: { labels: labelled("web") } }
      ),
      ...allChangesOf(definition, "gets a short name", { spec: { names: { shortNames: ["wd"] } } })
    ]
  }
}
