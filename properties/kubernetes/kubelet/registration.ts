/**
 * Kubelet startup. The kubelet registers its Node with the machine's labels, watches only its own
 * Node and pods, and admits the existing pods in order of creation.
 * Source: pkg/kubelet/kubelet_node_status.go registerWithAPIServer, updateDefaultLabels; HandlePodAdditions in
 * kubelet.go; plugin/pkg/auth/authorizer/node/node_authorizer.go (AuthorizeNodeWithSelectors), v1.36.
 */
import { requestTimeout_ms } from "#model/limits.ts"
import { ownValue } from "#model/objects/own.ts"
import { millisOf } from "#model/objects/time.ts"
import { isRunning, machineOf } from "#properties/kubernetes/kubelet/facts.ts"
import { Kubelets } from "#properties/kubernetes/kubelet/kubelets.ts"
import { refOfKey } from "#properties/framework/object-ref.ts"
import { always, leadsTo, needing, type Obligation, type Property, satisfied } from "#properties/framework/property.ts"

/** How long a kubelet may take to register and list, including its own retry delays and those of its informers. */
const startDeadline_ms = requestTimeout_ms
const registers = needing(Kubelets.needs, leadsTo("kubelet.node-registered",
  "a kubelet that has started eventually registers its Node and lists its pods", [], (history) => {
    const kubelets = history.part(Kubelets)
    return {
      line: ({ event }) => Number(event.type === "process.started" && event.process.startsWith("kubelet/")),
      *open(): Iterable<Obligation> {
        for (const kubelet of kubelets.names) {
          const missing = (["registered", "synced"] as const).find((step) => kubelets.get(kubelet)[step] === undefined)
          if (missing === undefined || !isRunning(history, kubelet)) continue
          const { started, started_ms } = history.processes.get(kubelet)!
          yield { objects: [refOfKey("Node", machineOf(kubelet))], entity: kubelet, detail: `it has not ${missing}`,
            by: kubelet, seq: started, since_ms: started_ms, within_ms: startDeadline_ms }
        }
      }
    }
  }, ["process.started"], {
    afterRecovery: true,
    within: startDeadline_ms,
    releasedBy: ["nodes/status"],
    trust: { taken: "that it has done both: its Node must have had its labels then, and its informer must have "
      + "listed the pods" }
  }))

const zoneKey = "topology.kubernetes.io/zone"
const hostnameKey = "kubernetes.io/hostname"
/** The kubelet also adds the labels to a Node that another client created. */
const registersLabels = always("kubelet.node-labels-registered",
  "a Node has its machine's labels as soon as its kubelet has registered it", [], ({ now }) => {
    let zones: Readonly<Record<string, string>> = {}
    return ({ entity: name, event }) => {
      if (event.type === "run.started") return void (zones = event.zones)
      for (const { object } of now.nodes.history(name)) {
        const { [hostnameKey]: hostname, [zoneKey]: zone } = object?.metadata.labels ?? {}
        if (hostname === name && (zone ?? "") === (ownValue(zones, name) ?? zone ?? "")) return satisfied
      }
      return `Node ${name} is registered but never had its machine's hostname and zone labels`
    }
  }, ["run.started", "kubelet.registered"], {
    releasedBy: ["nodes/status"],
    trust: { taken: "that it has registered: it posts no Node status before that, and must have registered by "
      + "quiescence" }
  })

const watchesItsOwn = always({
  id: "kubelet.watches-own-node-and-pods", says: "a kubelet watches only its own Node and its own pods",
  each: "reflector.listStarted",
  while: (_, { actor, entity }) => actor.startsWith("kubelet/") && /^(nodes|pods)(\?|$)/.test(entity),
  check: (_, { actor, entity }) => {
    const expected = `${entity.startsWith("nodes") ? "nodes?metadata.name" : "pods?spec.nodeName"}=${machineOf(actor)}`
    return entity === expected || `listed ${entity}; expected ${expected}`
  }
})

/** Checks only running pods: they are admitted first, because they already use their resources. */
const admitsByAge = always({
  id: "kubelet.readmission-in-creation-order", isOurs: true, uses: [Kubelets],
  says: "a restarted kubelet readmits its running pods in order of creation",
  trust: { unchecked: "when it admitted each pod: only those that it reports in the instant of its initial sync "
    + "count, and no simulator event shows an admission" },
  each: "podWorker.started",
  while: (_, { actor, entity, history, line, now }) => now.pods.get(entity) !== undefined
    && history.part(Kubelets).get(actor).synced?.clock_ms === line.clock_ms
    && history.containers.ofUid(entity).length > 0,
  check: ({ pod }, { actor, entity, history, now }) => {
    const created_ms = (uid: string): number => millisOf(now.pods.get(uid)!.metadata.creationTimestamp)
    const newer = history.part(Kubelets).syncing(actor).find((uid) => now.pods.get(uid) !== undefined
      && history.containers.ofUid(uid).length > 0 && created_ms(uid) > created_ms(entity))
    return newer === undefined || `admitted pod ${pod} after the newer pod ${newer}`
  }
})

export const registration: ReadonlyArray<Property> = [registers, registersLabels, watchesItsOwn, admitsByAge]
