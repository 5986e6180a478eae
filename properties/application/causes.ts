/** Finds the cause that the problems of several objects may share: an absent object, or a webhook without pods. */
import type { Pod } from "#model/objects/pod.ts"
import type { ApplicationState } from "#properties/application/state.ts"

export interface Cause {
  /** The object whose state explains the problem: "Secret shop/db". */
  readonly cause?: string
  /** The same, if it is a Secret or a ConfigMap that does not exist. */
  readonly missing?: string
}

/** The kubelet names an absent object only in its message, whose wording is Kubernetes'. */
export const absentReference = ({ metadata }: Pod, kubeletMessage: string): Cause => {
  const [, resource, name] = /\b(secret|configmap) "([^"]+)" not found/.exec(kubeletMessage) ?? []
  if (resource === undefined) return {}
  const missing = `${resource === "secret" ? "Secret" : "ConfigMap"} ${metadata.namespace}/${name}`
  return { cause: missing, missing }
}

/** The same for the API server's refusal to create a pod. */
export const refusingObject = (refusal: string | undefined, { network }: ApplicationState): Cause => {
  if (refusal === undefined) return {}
  const webhook = network.requiredWebhooks.find(({ name }) => refusal.includes(`webhook "${name}"`))
  if (webhook !== undefined) return { cause: `Service ${webhook.service}` }
  const [, account] = /error looking up service account (\S+):/.exec(refusal) ?? []
  return account === undefined ? {} : { cause: `ServiceAccount ${account}` }
}
