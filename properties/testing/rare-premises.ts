/** Inputs for the properties whose premise is true in no run of the corpus and in no situation. */
import { shortInput } from "#harness/dev/strength/near-misses/near-miss.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { runInputFor } from "#harness/manifests/application/run-input.ts"
import { applicationOf, policy, service, workload } from "#properties/testing/applications.ts"
import { etcdRig } from "#harness/generate/directed/etcd-rig.ts"
import { Random } from "#harness/generate/directed/random.ts"
import { after, remove } from "#harness/generate/sessions/steps.ts"
import { createWorkload, setImage } from "#properties/cases/components/shared/workloads.ts"

const widget = { name: "first", namespace: "default", resource: "widgets.example.com" }

/** The definition stays terminating, because no client removes the finalizer of its object. */
const blockedDefinition = shortInput({
  operations: [
    { ...widget, at_ms: 5_000, type: "open.apply", size: 1, hasFinalizer: true },
    { ...widget, at_ms: 15_000, type: "open.delete", resource: "customresourcedefinitions" }
  ],
  topology: { resources: ["customresourcedefinitions"] },
  safety_ms: 20_000
})

/** The clients of the Service connect to port 8080, so a policy that opens another port drops their connections. */
const withOpenPort = (port: number) => (): RunInput => {
  const objects = [workload("web"), service("web"), policy("web", { ingress: [{ ports: [{ port }] }] })]
  return runInputFor(applicationOf(objects), [], 1)
}

/** Pods with a preStop sleep are replaced while clients send requests. */
const gracefulRollout = (): RunInput => {
  const container = { lifecycle: { preStop: { sleep: { seconds: 20 } } } }
  const objects = [workload("web", { container, spec: { replicas: 2 } }), service("web")]
  const target = { resource: "deployments", kind: "Deployment", namespace: "default", name: "web" }
  return runInputFor(applicationOf(objects), [{ type: "restart", target }], 1)
}

/** Before 1.37, a known defect exempts every such update. */
const updateOnDelete = shortInput({
  operations: [
    {
      at_ms: 5_000,
      type: "api.session",
      topic: "statefulSet.updateOnDelete",
      steps: [
        createWorkload("statefulsets", { serviceName: "web", updateStrategy: { type: "OnDelete" } }),
        after(10_000, setImage("statefulsets", "web:2")),
        after(2_000, remove("pods", "web-0"))
      ]
    }
  ],
  topology: { resources: ["statefulsets", "controllerrevisions"], kubernetes: "1.37" },
  safety_ms: 30_000
})

/** A client reads from etcd directly, before any fault. */
const etcdWithoutFaults = (): RunInput => etcdRig(new Random(1, "premises")).input

export const rarePremises: ReadonlyArray<() => RunInput> = [
  blockedDefinition,
  withOpenPort(8080),
  withOpenPort(80),
  gracefulRollout,
  updateOnDelete,
  etcdWithoutFaults
]
