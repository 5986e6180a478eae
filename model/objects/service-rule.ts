/**
 * The kernel's rule for one port of a Service, which kube-proxy derives from Services and EndpointSlices. Source:
 * kubernetes pkg/proxy/iptables/proxier.go, v1.36.
 */
export interface Backend {
  readonly ip: string
  readonly port: number
}
/** The fate of a new connection: rejected, dropped silently, or sent to one of the backends. */
export type Verdict =
  | { readonly type: "reject" }
  | { readonly type: "drop" }
  | { readonly type: "backends"; readonly backends: ReadonlyArray<Backend> }

export interface ServiceRule {
  /** "<namespace>/<name>:<port name>". */
  readonly service: string
  readonly clusterIP: string
  readonly port: number
  readonly nodePort?: number
  /** For traffic to the cluster IP, from anywhere. */
  readonly internal: Verdict
  /** For traffic to the node port from outside the node. `externalFromHere` applies to the node and its pods. */
  readonly external: Verdict
  readonly externalFromHere: Verdict
  /** The timeout of ClientIP session affinity, from a client's last connection. */
  readonly affinity_s?: number
}

/** The health check node port of a Service with externalTrafficPolicy Local. It reports the local endpoints. */
export interface HealthCheck {
  /** "<namespace>/<name>". */
  readonly service: string
  readonly port: number
  /** The number of distinct ready endpoint addresses on the node. */
  readonly endpoints: number
}
