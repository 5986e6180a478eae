/**
 * Decides whether a container reaches a Service, or a majority of its peers, at this instant.
 * Deviates: A container's needs send no packets. They follow the node's rules, the links, the NetworkPolicies and the
 * listeners, and one backend that answers is enough. (row pod-network)
 */
import type { Backend } from "#impl/ports/node-network.ts"
import type { Fabric } from "#impl/sim/node-network/fabric.ts"
import type { Namespace, NetworkNode } from "#impl/sim/node-network/node.ts"
import type { Denial } from "#impl/sim/node-network/packet-filter.ts"
import type { Pod } from "#model/objects/pod.ts"
import { anyPort } from "#model/objects/programs.ts"
import { type Need, requestPath } from "#model/objects/programs/needs.ts"

interface Caller {
  readonly fabric: Fabric
  readonly node: NetworkNode
  readonly sandbox: Namespace
}

const denialText = ({ direction, policies }: Denial, what: string): string =>
  `NetworkPolicy ${policies.join(", ")} allows no ${direction.toLowerCase()} to ${what}`

const whyUnreached = (
  { fabric, node, sandbox }: Caller,
  { ip, port }: Backend,
  need: Need,
  podUid?: string
): string | undefined => {
  const home = fabric.homeOf(ip)
  const target = podUid === undefined ? home?.at(ip, port) : home?.ofPod(podUid, ip)
  if (home === undefined || target === undefined || !fabric.connects(node, home)) return "a pod is unreachable"
  const denial = fabric.filter.denial(sandbox, target, port)
  if (denial !== undefined) return denialText(denial, `port ${port}`)
  // Peers that wait for each other to start do not listen yet.
  if (need.isQuorum && need.until === "start") return undefined
  const listener = target.listeners.get(port) ?? target.listeners.get(anyPort)
  if (listener?.accepts() !== true) return `a pod refuses connections to port ${port}`
  return need.isQuorum || listener.serve(requestPath)?.code === 200 ? undefined : "a pod answers with an error"
}

/** The addresses that DNS has for a headless Service. */
const published = ({ directory }: Fabric, key: string): ReadonlyArray<string> =>
  directory
    .slices(key)
    .flatMap(({ endpoints }) => endpoints ?? [])
    .flatMap(({ addresses, conditions }) => (conditions?.ready === false ? [] : addresses))

const whyNoService = (caller: Caller, key: string, need: Need): string | undefined => {
  const { clusterIP = "None", ports = [], selector = {}, type } = caller.fabric.directory.service(key)!.spec
  if (type === "ExternalName" || Object.keys(selector).length === 0) return undefined
  const port = need.port ?? ports.find(({ protocol }) => protocol === "TCP")?.port ?? anyPort
  if (clusterIP !== "None" && !ports.some((own) => own.port === port)) return "the Service has no such TCP port"
  const verdict = caller.node.rules.ofClusterIP(clusterIP, port)?.internal
  const routed = verdict?.type === "backends" ? verdict.backends : []
  const backends = clusterIP === "None" ? published(caller.fabric, key).map((ip) => ({ ip, port })) : routed
  if (backends.length === 0) return "the Service has no ready endpoint"
  if (backends.some((backend) => whyUnreached(caller, backend, need) === undefined)) return undefined
  return whyUnreached(caller, backends[0]!, need)
}

const whyNoQuorum = (caller: Caller, pod: Pod, key: string | undefined, need: Need): string | undefined => {
  const { pods, size } = caller.fabric.directory.peers(pod)
  const known = key === undefined ? undefined : published(caller.fabric, key)
  const reasons = pods
    .filter((peer) => peer !== pod)
    .map(({ metadata, status: { podIP: ip = "" } }) => {
      if (caller.fabric.homeOf(ip)?.ofPod(metadata.uid, ip) === undefined) return "a pod is not running"
      if (known?.includes(ip) === false)
        return `Service ${key} does not publish a pod's address (see publishNotReadyAddresses)`
      return whyUnreached(caller, { ip, port: need.port ?? anyPort }, need, metadata.uid)
    })
  const reached = 1 + reasons.filter((reason) => reason === undefined).length
  if (2 * reached > size) return undefined
  return `it reaches ${reached} of ${size} members, because ${reasons.find(Boolean) ?? "the other pods do not exist"}`
}

/** Undefined if the need is met. */
export const whyUnmet = (caller: Caller, need: Need): string | undefined => {
  const { directory, filter } = caller.fabric
  const pod = directory.pod(caller.sandbox.podUid)
  if (pod === undefined) return "its pod was deleted"
  if (need.service === undefined) return whyNoQuorum(caller, pod, undefined, need)
  const { dnsPolicy = "ClusterFirst", hostNetwork = false } = pod.spec
  if (dnsPolicy === "Default" || (hostNetwork && dnsPolicy === "ClusterFirst")) {
    return `with dnsPolicy ${dnsPolicy} this pod uses the node's DNS, which knows no Service`
  }
  const denial = filter.dnsDenial(caller.sandbox)
  if (denial !== undefined) return denialText(denial, "DNS (UDP port 53)")
  const key = `${need.namespace ?? pod.metadata.namespace}/${need.service}`
  if (directory.assumedServices.includes(key)) return undefined
  if (directory.service(key) === undefined) return `Service ${key} does not exist`
  return need.isQuorum ? whyNoQuorum(caller, pod, key, need) : whyNoService(caller, key, need)
}
