/** Builds the workloads of the rule vectors, and their pods. */
import type { Pod } from "#model/objects/pod.ts"
import { ago, container, pod, type PodSpec } from "#harness/spec/rule-vectors/objects.ts"

export const minReadySeconds = 30
const labels = { app: "web" }

/** An object of apps/v1 that is named "web". */
export const workload = <T>(
  kind: string,
  spec: object,
  status: object,
  podSpec: PodSpec = {},
  metadata: object = {}
): T =>
  ({
    apiVersion: "apps/v1",
    kind,
    metadata: { name: "web", namespace: "default", uid: "web", ...metadata },
    spec: {
      selector: { matchLabels: labels },
      minReadySeconds,
      template: { metadata: { labels }, spec: { containers: [container()], ...podSpec } },
      ...spec
    },
    status
  }) as T

/** "new" has been Ready for less than minReadySeconds. */
export const healths = ["available", "new", "unready", "Pending", "Failed", "Succeeded", "terminating"] as const
export type Health = (typeof healths)[number]

export const workloadPod = (name: string, revision: string, health: Health, spec: PodSpec = {}, age_s = 1_000): Pod => {
  const isReady = ["available", "new", "terminating"].includes(health)
  const metadata = {
    creationTimestamp: ago(age_s),
    labels: { ...labels, "controller-revision-hash": revision },
    ...(health === "terminating" && { deletionTimestamp: ago(0) })
  }
  const lastTransitionTime = ago(health === "new" ? minReadySeconds - 1 : minReadySeconds)
  return pod(name, spec, metadata, {
    phase: isReady || health === "unready" ? "Running" : health,
    conditions: [{ type: "Ready", status: isReady ? "True" : "False", lastTransitionTime }]
  })
}
