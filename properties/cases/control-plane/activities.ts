/**
 * What users do just before the control plane is disturbed. Each activity keeps several components busy for some
 * seconds, and ends in one state whatever happens to the control plane.
 */
import { after, create, createPod, labelled, named, podSpecWith, remove } from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import { createWorkload, livePods, setImage, withImage } from "#properties/cases/components/shared/workloads.ts"
import { change, counted, exiting, removeNow } from "#properties/cases/objects.ts"

/** The name completes "..., while". */
export type Activity = Required<Pick<Situation, "ends" | "given" | "name" | "when">>

const service = (name: string): ReturnType<typeof create> =>
  create("services", named(name, { spec: { type: "NodePort", selector: labelled("web"), ports: [{ port: 8080 }] } }))

const onNode = (nodeName: string): ReturnType<typeof create> => createPod("pod", podSpecWith({ nodeName }))

export const activities: ReadonlyArray<Activity> = [
  {
    name: "a Deployment behind a Service rolls out",
    given: [createWorkload("deployments", { replicas: 2, minReadySeconds: 3 }), service("web")],
    when: [setImage("deployments", "web:2")],
    ends: [...livePods(2), ...withImage(2, "web:2")]
  },
  {
    name: "a StatefulSet replaces a pod and grows",
    given: [createWorkload("statefulsets", { replicas: 1, serviceName: "web", minReadySeconds: 3 })],
    when: [remove("pods", "web-0"), change("statefulsets", "web", { replicas: 3 })],
    ends: livePods(3)
  },
  {
    name: "a Job runs its pods one after the other",
    given: [],
    when: [
      create(
        "jobs",
        named("web", { spec: { completions: 3, template: { spec: exiting(0, 3_000, { restartPolicy: "Never" }) } } })
      )
    ],
    ends: counted("jobs", 1, { status: { succeeded: 3 } })
  },
  {
    name: "a Deployment is deleted in the foreground",
    given: [createWorkload("deployments", { replicas: 2 })],
    when: [remove("deployments", "web", { propagationPolicy: "Foreground" })],
    ends: [...counted("deployments", 0), ...counted("pods", 0)]
  },
  {
    // A kubelet that goes back to an older view would run the first pod again (kubernetes/kubernetes#59848).
    name: "a pod moves to another node under its name",
    given: [onNode("worker-1")],
    when: [removeNow("pods", "pod"), onNode("worker-2")],
    ends: counted("pods", 1, { spec: { nodeName: "worker-2" }, status: { phase: "Running" } })
  },
  {
    // Every API server allocates addresses and ports from the same range.
    name: "Services are replaced, and more are added later",
    given: [service("first"), service("second")],
    when: [
      remove("services", "first"),
      service("third"),
      ...["fourth", "fifth"].map((name) => ({ ...after(20_000, service(name)), mayFail: true }))
    ],
    ends: counted("services", 1, { metadata: { name: "third" } })
  }
]
