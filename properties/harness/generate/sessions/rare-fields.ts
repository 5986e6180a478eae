/** Sessions that set the fields which the rules read and few workloads have. */
import * as fc from "fast-check"
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { selectorLabel } from "#harness/generate/operations/objects.ts"
import { podLevelSpec } from "#harness/generate/sessions/pod-level-resources.ts"
import {
  container,
  create,
  createPod,
  type Fields,
  inStages,
  labelled,
  named,
  patch,
  podSpecWith,
  released,
  remove,
  type Sessions,
  workload
} from "#harness/generate/sessions/steps.ts"

const [volumes, claims] = ["persistentvolumes", "persistentvolumeclaims"]

/** What a volume and a claim must agree on, beside their class and size. */
const volumeTraits: fc.Arbitrary<Fields> = fc.record(
  {
    volumeMode: fc.constantFrom("Block", "Filesystem"),
    volumeAttributesClassName: fc.constantFrom("gold", "silver")
  },
  { requiredKeys: [], noNullPrototype: true }
)
const classless = { accessModes: ["ReadWriteOnce"], storageClassName: "" }
const volumeWith = (name: string, traits: Fields) =>
  create(
    volumes,
    named(name, {
      spec: {
        ...classless,
        capacity: { storage: "1Gi" },
        csi: { driver: "static.example.com", volumeHandle: name },
        ...traits
      }
    })
  )
const claimWith = (name: string, traits: Fields) =>
  create(claims, named(name, { spec: { ...classless, resources: { requests: { storage: "1Gi" } }, ...traits } }))

/** Each selects the label of the workload "chosen". */
const selectorExpressions = fc.constantFrom<ReadonlyArray<Fields>>(
  [{ key: selectorLabel, operator: "In", values: ["chosen", "also-chosen"] }],
  [
    { key: selectorLabel, operator: "In", values: ["chosen"] },
    { key: "track", operator: "NotIn", values: ["canary"] }
  ]
)
const selectedByExpressions =
  (resource: string): Sessions[string] =>
  () =>
    fc
      .tuple(selectorExpressions, fc.constantFrom(labelled("also-chosen"), { ...labelled("chosen"), track: "canary" }))
      .chain(([matchExpressions, labels]) =>
        inStages(
          [create(resource, workload("chosen", { replicas: 2, selector: { matchExpressions } }))],
          [createPod("candidate", podSpecWith(), { labels })],
          [patch(resource, "chosen", { spec: { replicas: 1 } })]
        )
      )

const scopeRequirement = fc.constantFrom<Fields>(
  { scopeName: "PriorityClass", operator: "In", values: ["scoped"] },
  { scopeName: "PriorityClass", operator: "NotIn", values: ["scoped"] },
  { scopeName: "PriorityClass", operator: "Exists" },
  { scopeName: "PriorityClass", operator: "DoesNotExist" },
  ...["Terminating", "NotTerminating", "BestEffort", "NotBestEffort", "CrossNamespacePodAffinity"].map((scopeName) => ({
    scopeName,
    operator: "Exists"
  }))
)

const attributesRequirement = fc
  .constantFrom<Fields>(
    { operator: "In", values: ["gold"] },
    { operator: "NotIn", values: ["gold"] },
    { operator: "Exists" },
    { operator: "DoesNotExist" }
  )
  .map((requirement) => ({ scopeName: "VolumeAttributesClass", ...requirement }))

const scopedQuota = (name: string, hard: Fields, requirement: Fields): SessionStep =>
  create("resourcequotas", named(name, { spec: { hard, scopeSelector: { matchExpressions: [requirement] } } }))

const acrossNamespaces = {
  podAntiAffinity: {
    preferredDuringSchedulingIgnoredDuringExecution: [
      { weight: 1, podAffinityTerm: { topologyKey: "kubernetes.io/hostname", namespaces: ["kube-system"] } }
    ]
  }
}

const requesting = (cpu: string): Fields => container({ resources: { requests: { cpu } } })

export const rareFieldSessions: Sessions = {
  "replicaSet.selectorExpressions": selectedByExpressions("replicasets"),
  "deployment.selectorExpressions": selectedByExpressions("deployments"),
  "job.managedBy": () =>
    fc.constantFrom("example.com/queue", "kubernetes.io/job-controller").chain((managedBy) => {
      const spec = podSpecWith({ restartPolicy: "Never" }, container({}, { kind: "job", run_ms: 6_000, exitCode: 0 }))
      return inStages(
        [create("jobs", named("delegated", { spec: { managedBy, template: { spec } } }))],
        [patch("jobs", "delegated", { spec: { suspend: true } })],
        [remove("jobs", "delegated", { propagationPolicy: "Background" })]
      )
    }),
  "claim.volumeTraits": () =>
    fc
      .tuple(volumeTraits, volumeTraits, fc.boolean())
      .chain(([offered, wanted, isNamed]) =>
        inStages(
          [volumeWith("offered", offered)],
          [claimWith("wanted", isNamed ? { ...wanted, volumeName: "offered" } : wanted)],
          [volumeWith("fitting", wanted)],
          [remove(claims, "wanted")]
        )
      ),
  "quota.scopeSelector": () =>
    fc
      .tuple(scopeRequirement, podLevelSpec)
      .chain(([requirement, podLevel]) =>
        inStages(
          [
            create("priorityclasses", named("scoped", { value: 1 })),
            scopedQuota("scoped", { pods: "20", "count/pods": "40" }, requirement),
            scopedQuota(
              "across",
              { "requests.memory": "2Gi", "limits.cpu": "4" },
              { scopeName: "CrossNamespacePodAffinity", operator: "Exists" }
            )
          ],
          [
            createPod("with-class", podSpecWith({ priorityClassName: "scoped" })),
            createPod("without-class"),
            createPod("across", { ...podLevel, affinity: acrossNamespaces })
          ],
          [patch("pods", "without-class", { spec: { activeDeadlineSeconds: 600 } })],
          [remove("pods", "with-class")]
        )
      ),
  "quota.attributesScope": () =>
    fc
      .tuple(attributesRequirement, volumeTraits, volumeTraits)
      .chain(([requirement, first, second]) =>
        inStages(
          [claimWith("scoped-0", first), scopedQuota("attributes", { "requests.storage": "100Gi" }, requirement)],
          [claimWith("scoped-1", second)],
          [remove(claims, "scoped-0"), patch(claims, "scoped-0", released)]
        )
      ),
  /** The overhead counts for the scheduler, the kubelet and the quota. */
  "open.podOverhead": () =>
    fc.constantFrom("100m", "1500m", "64").chain((cpu) =>
      inStages(
        [
          create("runtimeclasses", named("sandboxed", { handler: "sandboxed", overhead: { podFixed: { cpu } } })),
          create(
            "resourcequotas",
            named("overhead", { spec: { hard: { "requests.cpu": "100" }, scopes: ["NotBestEffort"] } })
          )
        ],
        ["first", "second"].map((name) =>
          createPod(
            `sandboxed-${name}`,
            podSpecWith({ runtimeClassName: "sandboxed", overhead: { cpu } }, requesting("200m"))
          )
        ),
        [remove("pods", "sandboxed-first"), remove("resourcequotas", "overhead")]
      )
    ),
  /** Another controller than the cloud's owns a load balancer of that class. */
  "service.loadBalancerClass": () => {
    const ofClass = { type: "LoadBalancer", loadBalancerClass: "example.com/own" }
    return inStages(
      [
        create(
          "services",
          named("classed", { spec: { ...ofClass, ports: [{ port: 80 }], selector: labelled("classed") } })
        )
      ],
      [patch("services", "classed", { spec: { type: "ClusterIP", loadBalancerClass: null } })],
      [patch("services", "classed", { spec: ofClass })],
      [remove("services", "classed")]
    )
  }
}
