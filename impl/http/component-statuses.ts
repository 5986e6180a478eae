/**
 * The deprecated componentstatuses resource, which is computed and not stored.
 *
 * Deviates: ComponentStatuses report every component as healthy, without a probe. Selectors are ignored. No property
 * sees this, because it changes only a response to a read.
 */
import { methodNotAllowed, notFound } from "#impl/api-server/status.ts"
import type { Call, Reply } from "#impl/http/call.ts"
import { Refusal } from "#impl/http/refusals.ts"

const names = ["controller-manager", "etcd-0", "scheduler"]
const statusOf = (name: string): object =>
  ({ metadata: { name }, conditions: [{ type: "Healthy", status: "True", message: "ok" }] })

const tableOf = (listed: ReadonlyArray<string>): object => ({
  kind: "Table", apiVersion: "meta.k8s.io/v1", metadata: {},
  columnDefinitions: ["Name", "Status", "Message", "Error"].map((name) =>
    ({ name, type: "string", format: name === "Name" ? "name" : "", description: "", priority: 0 })),
  rows: listed.map((name) => ({ cells: [name, "Healthy", "ok", ""],
    object: { kind: "PartialObjectMetadata", apiVersion: "meta.k8s.io/v1", metadata: { name } } }))
})

/** Returns undefined for any other path. Throws Refusal. */
export const componentStatusAt = ({ method, path, query }: Call, isTable: boolean): Reply | undefined => {
  const [isMatch, name] = /^\/api\/v1\/componentstatuses(?:\/([^/]+))?$/.exec(path) ?? []
  if (isMatch === undefined) return undefined
  if (method !== "GET" || /^(true|1)$/.test(query.get("watch") ?? "")) throw new Refusal(methodNotAllowed)
  if (name !== undefined && !names.includes(name)) throw new Refusal(notFound("componentstatuses", name))
  return { code: 200, object: isTable ? tableOf(name === undefined ? names : [name])
    : name === undefined ? { kind: "ComponentStatusList", apiVersion: "v1", metadata: {}, items: names.map(statusOf) }
    : { kind: "ComponentStatus", apiVersion: "v1", ...statusOf(name) } }
}
