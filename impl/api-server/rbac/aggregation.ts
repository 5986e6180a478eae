/**
 * Keeps the rules of each aggregated ClusterRole equal to those of the ClusterRoles that it selects.
 *
 * Source: kubernetes pkg/controller/clusterroleaggregation, v1.36.
 * Deviates: The aggregation of ClusterRoles runs in every API server, not in the controller manager. It follows nested
 * aggregations in one step, so rules that only circulate in a cycle of aggregated roles are dropped.
 * (row role-aggregation)
 */
import { Effect } from "effect"
import type { ServerContext } from "#impl/api-server/context.ts"
import { notFound } from "#impl/api-server/status.ts"
import { change } from "#impl/api-server/writes.ts"
import type { ApiObject, Resource } from "#model/kinds.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import { etcdDialBackoff_ms } from "#model/limits/api-server.ts"
import { equal } from "#model/objects/equality.ts"
import { selects } from "#model/objects/label-selector.ts"
import type { Role, Rule } from "#model/objects/rbac.ts"

const resource = "clusterroles" as Resource

/** The role with the rules that it aggregates. Returns the same object if nothing changes. */
export const aggregated = (role: Role, all: ReadonlyArray<Role>): Role => {
  if (role.aggregationRule === undefined) return role
  const sorted = all.toSorted((a, b) => a.metadata.name < b.metadata.name ? -1 : 1)
  const visited = new Set<string>()
  const rules: Array<Rule> = []
  const visit = ({ aggregationRule, metadata, rules: own = [] }: Role): void => {
    if (visited.has(metadata.name)) return
    visited.add(metadata.name)
    for (const rule of aggregationRule === undefined ? own : []) {
      if (!rules.some((known) => equal(known, rule))) rules.push(rule)
    }
    for (const selector of aggregationRule?.clusterRoleSelectors ?? []) {
      for (const other of sorted) if (selects(selector, other.metadata.labels ?? {})) visit(other)
    }
  }
  visit(role)
  const { rules: before = [], ...rest } = role
  return equal(before, rules) ? role : rules.length === 0 ? rest : { ...rest, rules }
}

export const keepAggregatedRoles = (context: ServerContext): void => {
  const { cachers: { [resource]: cacher }, process } = context
  const cached = () => cacher.cache.list({ index: undefined, matches: () => true }) as unknown as ReadonlyArray<Role>
  let [isDue, isRunning] = [false, false]
  const sync = Effect.gen(function*() {
    while (isDue) {
      isDue = false
      const all = cached()
      for (const { metadata: { name } } of all.filter((role) => aggregated(role, all) !== role)) {
        const deadline_ms = process.monotonic_ms() + requestTimeout_ms
        const target = { resource, namespace: "", name, part: undefined, dryRun: false, deadline_ms }
        const result = yield* Effect.result(change(context, target, (existing) => existing === undefined
          ? notFound(resource, name) : aggregated(existing as unknown as Role, cached()) as unknown as ApiObject))
        if (result._tag === "Success" || result.failure.status.code < 500) continue
        isDue = true
        yield* Effect.sleep(etcdDialBackoff_ms)
      }
    }
    isRunning = false
  })
  cacher.onChange = () => {
    isDue = true
    if (isRunning) return
    isRunning = true
    process.fork(sync)
  }
  cacher.onChange()
}
