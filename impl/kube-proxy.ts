/**
 * kube-proxy: programs the node's kernel to forward a Service's traffic to its endpoints. Spec: model/kube-proxy.ts.
 *
 * It has its own informers and no persistent state: after a restart, the first sync replaces all rules. The kernel
 * keeps applying the rules while kube-proxy is down.
 * Deviates: kube-proxy watches its Node only once an endpoint has a hint for a zone, and ignores such hints
 * until it has listed the Node. Its health is in the journal and is not served over HTTP. (row proxy-timing)
 */
import { Effect } from "effect"
import * as client from "#impl/client.ts"
import * as informer from "#impl/informer.ts"
import { Journal } from "#impl/journal.ts"
import type { Slice } from "#impl/kube-proxy/endpoint-slices.ts"
import { Proxier } from "#impl/kube-proxy/proxier.ts"
import { rulesOf } from "#impl/kube-proxy/rules.ts"
import { type Draws, Machine, type Network, Process } from "#impl/ports.ts"
import { NodeNetwork } from "#impl/ports/node-network.ts"
import { keyOf } from "#model/kinds.ts"
import type { Node } from "#model/objects/node.ts"
import { zoneLabel } from "#model/objects/taints.ts"

/** The override points of kube-proxy. */
export interface Parts {
  /** The API client. */
  readonly client: Effect.Effect<client.Client["Service"], never, Process | Network | Journal>
  readonly informers: Effect.Effect<informer.Informers["Service"], never,
    client.Client | Process | Journal | Draws>
  /** Handles an added, updated or deleted EndpointSlice. */
  readonly sliceChanged: (proxier: Proxier, before: Slice | undefined, slice: Slice | undefined) => void
  readonly rulesOf: typeof rulesOf
}

export const defaultParts: Parts = {
  client: client.make("kube-proxy"),
  informers: informer.make(),
  sliceChanged: (proxier, before, slice) => proxier.sliceChanged(before, slice),
  rulesOf
}

/** The API server filters out headless Services and those that another proxy handles. */
const serviceSelectors = {
  labelSelector: "!service.kubernetes.io/service-proxy-name", fieldSelector: "spec.clusterIP!=None"
}
const sliceSelectors = { labelSelector: "!service.kubernetes.io/headless" }

const run = (parts: Parts) => Effect.gen(function*() {
  const informers = yield* parts.informers
  const services = informers.of("services", serviceSelectors)
  const slices = informers.of("endpointslices", sliceSelectors)
  const { name } = yield* Machine
  let ownNode: informer.Informer<Node> | undefined
  const proxier = new Proxier({
    node: name, process: yield* Process, network: yield* NodeNetwork, journal: yield* Journal,
    rulesOf: parts.rulesOf,
    tell: () => {
      services.tell()
      slices.tell()
      ownNode?.tell()
    }
  })
  services.addHandlers({
    added: (service) => proxier.serviceChanged(keyOf(service), service),
    updated: (_before, service) => proxier.serviceChanged(keyOf(service), service),
    deleted: (service) => proxier.serviceChanged(keyOf(service), undefined)
  })
  slices.addHandlers({
    added: (slice) => parts.sliceChanged(proxier, undefined, slice),
    updated: (before, slice) => parts.sliceChanged(proxier, before, slice),
    deleted: (slice) => parts.sliceChanged(proxier, slice, undefined)
  })
  const nodeChanged = ({ metadata }: Node): void => proxier.zoneChanged(metadata.labels?.[zoneLabel])
  const watchNodeFor = ({ endpoints }: Slice): void => {
    if (ownNode !== undefined || endpoints?.some(({ hints }) => hints?.forZones) !== true) return
    ownNode = informers.of("nodes", { fieldSelector: `metadata.name=${name}` })
    ownNode.addHandlers({ added: nodeChanged, updated: (_before, node) => nodeChanged(node) })
  }
  slices.addHandlers({ added: watchNodeFor, updated: (_before, slice) => watchNodeFor(slice) })
  yield* services.synced
  yield* slices.synced
  return yield* proxier.run()
})

export const program = (
  replaced: Partial<Parts> = {}
): Effect.Effect<never, never, Process | Network | NodeNetwork | Machine | Draws | Journal> => {
  const parts = { ...defaultParts, ...replaced }
  return Effect.flatMap(parts.client, (api) => Effect.provideService(run(parts), client.Client, api))
}
