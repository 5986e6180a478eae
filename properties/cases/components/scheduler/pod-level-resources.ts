/** The cases of a pod's own spec.resources. The node has 4 CPUs and 4 GiB. */
import { type Fields, remove } from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import { boundPod, fits, type Layout, requesting, waits } from "#properties/cases/components/scheduler/layout.ts"
import { preempts, ranked, withPriorityClasses } from "#properties/cases/components/scheduler/preemption.ts"
import { wokenBy } from "#properties/cases/components/scheduler/wake-ups.ts"
import { checking } from "#properties/cases/requirements.ts"

const large = boundPod("large", { spec: requesting({ cpu: "3" }) })
const limited = (cpu: string): Fields => ({ resources: { limits: { cpu } } })
const withHugePages = (size: string): Layout => ({
  node: { allocatable: { "hugepages-2Mi": "4Mi" } },
  spec: { resources: { limits: { memory: "1Gi", "hugepages-2Mi": size } } }
})

export const podLevelResources: ReadonlyArray<Situation> = checking(
  ["sched.filter.resources/pod-level"],
  [
    fits("if its pod-level requests fill the node", { spec: requesting({ cpu: "4", memory: "4Gi" }) }),
    waits("if its pod-level CPU exceeds the node's", { spec: requesting({ cpu: "4001m" }) }),
    waits("if its pod-level memory exceeds the node's, and its container's does not", {
      spec: requesting({ memory: "5Gi" }),
      main: requesting({ memory: "1Gi" })
    }),
    fits("if its pod-level request includes that of its container", {
      spec: requesting({ cpu: "4" }),
      main: requesting({ cpu: "3" })
    }),
    waits("if its container needs too much of a resource that has no pod-level request", {
      spec: requesting({ cpu: "1" }),
      main: requesting({ memory: "5Gi" })
    }),
    waits("if it has only a pod-level limit, which exceeds the node", { spec: limited("5"), main: { resources: {} } }),
    fits("if its pod-level limit exceeds the node, and its container requests less", {
      checks: ["sched.filter.resources/limits"],
      spec: limited("5"),
      main: requesting({ cpu: "1" })
    }),
    fits("if its pod-level huge pages fill the node", withHugePages("4Mi")),
    waits("if its pod-level huge pages exceed the node's", withHugePages("6Mi")),
    fits("beside another pod's pod-level request", { others: [large], main: requesting({ cpu: "1" }) }),
    ...checking(
      ["sched.retry/pod"],
      wokenBy({
        says: "the CPU of another pod's pod-level request",
        others: [large],
        main: requesting({ cpu: "1001m" }),
        remedies: { "the other pod is deleted": [remove("pods", "large")] }
      })
    ),
    withPriorityClasses(
      preempts("a pod with a pod-level request", ["large"], { ...ranked(10, "2"), others: [large, boundPod("small")] })
    )
  ]
)
