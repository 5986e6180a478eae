/**
 * The API requests that kubectl makes for a command in a recorded scenario: set image, rollout status and undo, drain
 * and uncordon.
 * Source: kubectl pkg/drain/drain.go evictPods; pkg/polymorphichelpers/rollback.go and rollout_status.go, v1.36.
 */
import { Effect } from "effect"
import type { DaemonSet } from "#model/objects/daemon-set.ts"
import type { Deployment } from "#model/objects/deployment.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import type { StatefulSet } from "#model/objects/stateful-set.ts"
import type { EndStateTracker } from "#harness/run/end-state.ts"

export interface Client {
  readonly seen: EndStateTracker
  /** Sends "PATCH /api/v1/nodes/w1" with a strategic merge patch, or a POST. Returns the status code. */
  readonly ask: (what: string, body: object) => Effect.Effect<number>
  readonly until: (what: string, came: () => boolean) => Effect.Effect<void>
}

const refusedFor_ms = 5_000 // drain.go: the retry delay after a 429
const revision = "deployment.kubernetes.io/revision"
const hash = "pod-template-hash"

const deployments = "/apis/apps/v1/namespaces/default/deployments/"
const deploymentIn = ({ seen }: Client, name: string): Deployment =>
  seen.of("deployments").find(({ metadata }) => metadata.name === name) as unknown as Deployment

type Workload = Deployment | StatefulSet | DaemonSet
const isRolledOut = (one: Workload): boolean => {
  const [desired, ...counts] = one.kind === "DaemonSet"
    ? [one.status.desiredNumberScheduled, one.status.updatedNumberScheduled, one.status.numberAvailable]
    : [one.spec.replicas, one.status.updatedReplicas, one.status.replicas, one.status.availableReplicas]
  return one.status.observedGeneration === one.metadata.generation && counts.every((count) => count === desired)
}

const undo = (client: Client, name: string): Effect.Effect<unknown> => {
  const { uid } = deploymentIn(client, name).metadata
  const revisionOf = ({ metadata }: ReplicaSet): number => Number(metadata.annotations?.[revision])
  const sets = (client.seen.of("replicasets") as unknown as ReadonlyArray<ReplicaSet>)
    .filter(({ metadata }) => metadata.ownerReferences?.some((owner) => owner.uid === uid) === true)
    .toSorted((a, b) => revisionOf(a) - revisionOf(b))
  const { metadata, spec } = sets.at(-2)!.spec.template
  const labels = Object.fromEntries(Object.entries(metadata?.labels ?? {}).filter(([label]) => label !== hash))
  return client.ask(`PATCH ${deployments}${name}`, { spec: { template: { metadata: { labels }, spec } } })
}

const cordon = ({ ask }: Client, node: string, unschedulable: true | null): Effect.Effect<unknown> =>
  ask(`PATCH /api/v1/nodes/${node}`, { spec: { unschedulable } })

const drain = (client: Client, node: string): Effect.Effect<void> => Effect.gen(function*() {
  yield* cordon(client, node, true)
  const left = () => (client.seen.of("pods") as unknown as ReadonlyArray<Pod>)
    .filter(({ spec }) => spec.nodeName === node)
  yield* Effect.forEach(left(), ({ metadata: { name, namespace = "" } }) => Effect.gen(function*() {
    const path = `/api/v1/namespaces/${namespace}/pods/${name}/eviction`
    const eviction = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name, namespace } }
    while ((yield* client.ask(`POST ${path}`, eviction)) === 429) yield* Effect.sleep(refusedFor_ms)
  }), { concurrency: "unbounded" })
  yield* client.until(`${node} is empty`, () => left().length === 0)
})

/** Returns undefined for an unsupported command. */
export const kubectl = (line: string, client: Client): Effect.Effect<unknown> | undefined => {
  const [, verb = "", ...rest] = line.split(" ")
  const [short = "", name = ""] = rest.find((word) => /^(deploy|sts|ds)\//.test(word))?.split("/") ?? []
  const resource = { sts: "statefulsets", ds: "daemonsets" }[short] ?? "deployments"
  switch (`${verb} ${name === "" ? "" : rest[0]}`.trim()) {
    case "set image": {
      const [container, image] = rest.at(-1)!.split("=")
      return client.ask(`PATCH /apis/apps/v1/namespaces/default/${resource}/${name}`,
        { spec: { template: { spec: { containers: [{ name: container, image }] } } } })
    }
    case "rollout status":
      return client.until(`${name} is rolled out`, () =>
        isRolledOut(client.seen.of(resource).find(({ metadata }) => metadata.name === name) as unknown as Workload))
    case "rollout undo":
      return undo(client, name)
    case "drain":
      return drain(client, rest[0]!)
    case "uncordon":
      return cordon(client, rest[0]!, null)
    default:
      return undefined
  }
}
