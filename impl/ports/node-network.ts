/**
 * A node's kernel network stack, as its processes and containers use it: a network namespace for each sandbox, the
 * rules that kube-proxy writes, and requests routed by those rules.
 *
 * All of it lives in the machine's memory: it keeps working while the process that set it up is down, and is lost with
 * the machine's power. A request is one connection with a single HTTP request and response.
 * Deviates: Pod traffic is IPv4 and TCP only. The network between nodes knows every pod's address at once, as if all
 * routes were set. (row pod-network)
 */
import { Context, type Effect, Schema } from "effect"
import type { EventOf } from "#model/events.ts"
import type { StandIn } from "#model/events/node-network.ts"
import type { Need } from "#model/objects/programs/needs.ts"
import type { ServiceRule } from "#model/objects/service-rule.ts"

export type { Backend, ServiceRule, Verdict } from "#model/objects/service-rule.ts"

/** The write had no effect, and the previous rules remain. */
export class RulesNotWritten extends Schema.TaggedError<RulesNotWritten>()("RulesNotWritten", {
  reason: Schema.String
}) {}

/** The sender of a request: a container in a sandbox on this machine, or a process on the machine itself. */
export type Origin =
  | { readonly type: "sandbox"; readonly id: string }
  | { readonly type: "node" }

export interface NetworkRequest {
  readonly from: Origin
  /** An IP: of a pod, a Service, a node, or 127.0.0.1 (of the sandbox, or of the node). */
  readonly to: string
  readonly port: number
  /** With "", the request only opens the connection (a TCP probe) and gets code 0. */
  readonly path: string
  readonly timeout_ms: number
  /** A unique id that keys the request's random draws and identifies it in the journal. */
  readonly id: string
  /** "<namespace>/<name>" of the target Service. If set, each hop is journalled. Absent for probes. */
  readonly service?: string
  /** The Ingress or HTTPRoute that the request came through, for the journal. */
  readonly route?: string | undefined
  readonly standIn?: StandIn | undefined
}
export type Response =
  /** `by` is the id of the container that responded. */
  | { readonly type: "answered"; readonly code: number; readonly by: string }
  /** Nothing listens on the port, or a rule rejects the connection. */
  | { readonly type: "refused" }
  /** The connection broke before the response. */
  | { readonly type: "reset" }
  | { readonly type: "timedOut" }

/** A program's response, sent `after_ms` after the request arrived. */
export interface Reply {
  readonly code: number
  readonly after_ms: number
}
/**
 * A listening program. Like its container it lives in the machine's memory, and it handles packets whether or not the
 * container runtime is running.
 */
export interface Listener {
  /** The container's id. */
  readonly container: string
  /** False if it accepts no new connections (it is stopping, or has exited unnoticed). Open connections continue. */
  readonly accepts: () => boolean
  /** False once the program has exited, which ends its connections. */
  readonly runs: () => boolean
  /** Handles a request. Returns undefined if the program hangs and never responds. */
  readonly serve: (path: string) => Reply | undefined
  /** True if a request that only connects is to time out. */
  readonly failsTcpChecks?: () => boolean
}

export class NodeNetwork extends Context.Service<NodeNetwork, {
  /** The machine's own address: its Node's InternalIP. */
  readonly ip: string
  /** Replaces the whole table atomically. Takes time; if the caller dies meanwhile, the write may still take effect. */
  readonly writeRules: (rules: ReadonlyArray<ServiceRule>) => Effect.Effect<void, RulesNotWritten>
  /** The kernel's current rules, or undefined if none were written since the machine booted. */
  readonly rules: () => ReadonlyArray<ServiceRule> | undefined
  /** Creates a sandbox's network namespace and makes it reachable at `ip`. */
  readonly addNamespace: (sandbox: string, ip: string, podUid: string) => void
  /** Whether the namespace exists. None survives a reboot. */
  readonly hasNamespace: (sandbox: string) => boolean
  /** Removes the namespace, resets its connections and releases its address. */
  readonly removeNamespace: (sandbox: string) => void
  /** Returns false if another container of the sandbox holds the port (EADDRINUSE). */
  readonly listen: (sandbox: string, port: number, listener: Listener) => boolean
  /** Frees the ports of an exited container and resets its connections. */
  readonly close: (sandbox: string, container: string) => void
  /**
   * Sets the process's host network server, replacing the previous one. `statusCodeOf` returns the status code for a
   * port, or undefined if the process does not listen there. The server ends with the process.
   */
  readonly serve: (statusCodeOf: (port: number) => number | undefined) => void
  /** Why a container of the sandbox cannot reach what it needs now; undefined if it can. */
  readonly whyUnmet: (sandbox: string, need: Need) => string | undefined
  /** Records what a container found, as ground truth of the network. */
  readonly journalNeeds: (container: string, event: EventOf<"needs">) => void
  /** Sends one request over a new connection. The effect never fails: every outcome is a Response. */
  readonly request: (request: NetworkRequest) => Effect.Effect<Response>
}>()("impl/NodeNetwork") {}
