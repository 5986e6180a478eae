import { expect, it } from "vitest"
import { CaseLog } from "#harness/modes/component/whole-cluster/case-log.ts"
import { confined } from "#harness/modes/component/whole-cluster/confined-case.ts"
import { whyBeyond, whyNotConfinable } from "#harness/modes/component/whole-cluster/confinement.ts"
import { rehearse } from "#harness/modes/component/whole-cluster/rehearsal.ts"
import { create, createPod, named, podSpecWith, remove, workload } from "#harness/generate/sessions/steps.ts"
import { claimSpec, counted, createNode, inNamespace, own } from "#properties/cases/objects.ts"
import { never } from "#properties/cases/outcomes.ts"

const caseWith = (given, rest = {}) => ({ id: "one", component: "job-controller", change_ms: 0, given, ...rest })

it.each([
  ["a write in another namespace", inNamespace("kube-system", createPod("pod"))],
  ["the deletion of another Node", remove("nodes", "worker-1")],
  ["a pod on another Node", createPod("pod", podSpecWith({ nodeName: "worker-1" }))],
  ["a load balancer", create("services", named("web", { spec: { type: "LoadBalancer" } }))],
  ["a PVC of another class", create("persistentvolumeclaims", named("data", { spec: { storageClassName: "gp3" } }))],
  ["a default PriorityClass", create("priorityclasses", named(own("class"), { globalDefault: true }))],
  ["a volume on the host", create("persistentvolumes", named(own("disk"), { spec: { accessModes: [], hostPath: {} } }))]
])("a case with %s is not played", (_, step) => {
  expect(whyNotConfinable(caseWith([step]))).toContain("not its own")
})

it("a case with a Node of its own needs the flag", () => {
  const one = caseWith([createNode(own("a")), createPod("pod", podSpecWith({ nodeName: own("a") }))])
  const whyWith = (allowsClusterScoped) => whyBeyond(one, { allowsClusterScoped, recorded: new Set(["nodes", "pods"]) })
  expect([whyNotConfinable(one), whyWith(true)]).toEqual([undefined, undefined])
  expect(whyWith(false)).toContain("--allow-cluster-scoped")
})

it("a case about a NoExecute taint needs a Ready Node in the cluster", () => {
  const one = caseWith([], { ends: counted("nodes", 1, { spec: { taints: [{ effect: "NoExecute" }] } }) })
  const whyWith = (hasReadyNode) => whyBeyond(one, { hasReadyNode, recorded: new Set(["nodes"]) })
  expect([whyWith(false), whyWith(true)]).toEqual([expect.stringContaining("Ready Node"), undefined])
})

it("a PVC of a case does not take the default class", () => {
  const { given } = confined(caseWith([create("persistentvolumeclaims", named("data", { spec: claimSpec }))]), "check")
  expect(given[0].request.object.spec.storageClassName).toBe("")
})

it("the rehearsal drops a case whose pod reaches the user's Node, or has to run", async () => {
  const pending = caseWith([createPod("pod")], { ends: counted("pods", 1) })
  const daemon = caseWith([create("daemonsets", workload("agent", {}))], { ends: counted("pods", 1) })
  const cases = [
    { ...confined(pending, "check"), id: "confined" },
    { ...pending, id: "stray" },
    { ...confined(daemon, "check"), id: "daemon" },
    { ...confined(pending, "check"), id: "running", ends: counted("pods", 1, { status: { phase: "Running" } }) }
  ]
  const [{ rehearsed }] = await Array.fromAsync(rehearse(cases, undefined))
  expect(Array.from(rehearsed.keys(), ({ id }) => id)).toEqual(["confined"])
})

it("a timeline is decided in the order of revisions, whichever watch was faster", () => {
  const timeline = never([...counted("pods", 1), ...counted("jobs", 0)])
  const violationsWith = (jobRevision) => {
    const log = new CaseLog(caseWith([], { timeline }))
    const arrives = (at_ms, resource, revision) => {
      const metadata = { namespace: "one", name: "work", uid: resource, resourceVersion: String(revision) }
      log.add({ at_ms, resource, object: { metadata }, isDeleted: false })
    }
    arrives(100, "pods", 20)
    arrives(200, "jobs", jobRevision)
    return log.unmetAt(1_000, 50).violated.length
  }
  expect([violationsWith(10), violationsWith(30)]).toEqual([0, 1])
})
