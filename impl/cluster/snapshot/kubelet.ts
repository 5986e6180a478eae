/** Takes the kubelet's place on a node of a restored cluster: it keeps the Node ready, and plays its pods. */
import { Effect } from "effect"
import * as client from "#impl/client.ts"
import { untilAnswered } from "#impl/client/until-answered.ts"
import * as informer from "#impl/informer.ts"
import { ImageRegistry, Machine, Process } from "#impl/ports.ts"
import type { Program } from "#impl/sim/world.ts"
import { NodePods, type Surroundings } from "#impl/cluster/snapshot/pods.ts"
import type { GivenObjects } from "#model/kinds.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import type { Heartbeats } from "#model/objects/heartbeats.ts"
import type { Node } from "#model/objects/node.ts"
import { microTimeOf, timeOf } from "#model/objects/time.ts"

const leaseNamespace = "kube-node-lease"

export interface Config extends Pick<Surroundings, "evidence" | "images" | "nextIp"> {
  readonly name: string
  readonly heartbeats: Heartbeats
  /** What the Node reports while it is up. */
  readonly conditions: Node["status"]["conditions"]
  /** Present for a node that is not in the snapshot. */
  readonly registers?: { readonly node: GivenObjects["nodes"]; readonly drivers: GivenObjects["csinodes"] | undefined }
}

const renewLease = (
  api: client.Client["Service"],
  process: Process["Service"],
  config: Config
): Effect.Effect<never> => {
  const { heartbeats, name } = config
  const renew = Effect.suspend(() => {
    const renewTime = microTimeOf(process.wall_ms())
    const spec = { holderIdentity: name, leaseDurationSeconds: heartbeats.nodeLeaseDuration_s, renewTime }
    return Effect.catchTag(api.patch("leases", leaseNamespace, name, { spec }), "NotFound", () =>
      api.create("leases", { metadata: { name, namespace: leaseNamespace }, spec })
    )
  })
  return Effect.forever(Effect.andThen(Effect.ignore(renew), Effect.sleep(heartbeats.nodeLeaseRenewInterval_ms)))
}

export const program = (config: Config): Program =>
  Effect.gen(function* () {
    const { conditions = [], evidence, name, registers } = config
    const process = yield* Process
    const api = yield* client.make("kubelet")
    if (evidence.isDown(name)) {
      // A kubelet that reports a problem is still running.
      const isReporting = conditions.some(({ status, type }) => type === "Ready" && status === "False")
      return yield* isReporting ? renewLease(api, process, config) : Effect.never
    }
    if (registers !== undefined) {
      const { drivers, node } = registers
      if (drivers !== undefined) yield* untilAnswered(() => api.create("csinodes", drivers))
      yield* untilAnswered(() => api.create("nodes", node))
    }
    const informers = yield* Effect.provideService(informer.make(), client.Client, api)
    const report = (node: Node): void => {
      if (hasCondition(node.status, "Ready")) return
      const now = timeOf(process.wall_ms())
      const reported = conditions.map((condition) => ({
        ...condition,
        lastHeartbeatTime: now,
        lastTransitionTime: now
      }))
      process.fork(untilAnswered(() => api.patchStatus("nodes", "", name, { status: { conditions: reported } })))
    }
    const nodes = informers.of("nodes", { fieldSelector: `metadata.name=${name}` })
    nodes.addHandlers({ added: report, updated: (_, node) => report(node) })

    const pods = informers.of("pods", { fieldSelector: `spec.nodeName=${name}` })
    const played = new NodePods({ ...config, api, process, pods, registry: yield* ImageRegistry })
    pods.addHandlers({ added: played.onPod, updated: (_, pod) => played.onPod(pod) })
    const machine = yield* Machine
    machine.onContainersKilled(() => [...pods.values()].forEach(played.restart))
    return yield* renewLease(api, process, config)
  })
