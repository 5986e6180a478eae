/**
 * kube-proxy retries a failed sync through its runner. But the handlers for "the caches are synced" call the first sync
 * directly, and ignore its error. So the node has no rules until a Service or a slice changes, or for an hour.
 */
import type { History } from "#properties/framework/history.ts"
import { ProxyTables } from "#properties/kubernetes/kube-proxy/tables.ts"
import type { Finding, KnownDefect } from "#properties/framework/property/known-defect.ts"

const cause = ({ objects }: Finding, history: History): boolean => {
  const process = `kube-proxy/${objects[0]?.name}`
  const tables = history.part(ProxyTables)
  return history.views.isExternal("kube-proxy") && tables.of(process) === undefined && tables.failuresOf(process) === 1
}

export const firstSyncNotRetried: KnownDefect = {
  name: "first-sync-not-retried",
  says: "kube-proxy does not retry its first sync, so a node has no rules until a Service changes",
  requires: "The process has tried one sync, which has failed",
  source: "pkg/proxy/iptables/proxier.go OnServiceSynced",
  scenario: "examples/known-defects/first-sync-not-retried.input.json",
  isSimulated: false,
  components: ["kube-proxy"],
  breaks: ["kube-proxy.rules-converge"],
  uses: [ProxyTables],
  cause
}
