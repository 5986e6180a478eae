/**
 * Lists and watches of resources that the cluster does not have.
 *
 * Deviates: The kinds that a release adds to the default one can only be listed and watched. They are always empty, and
 * are not in discovery. They are also served to a replaced component, whose release may be unknown.
 * (row client-requests)
 */
import { once } from "node:events"
import { type ApiResource, groupVersionOf } from "#impl/http/api-resources.ts"
import type { Call, Reply } from "#impl/http/call.ts"
import { defaultRelease, isAtLeast } from "#model/kinds/releases.ts"
import { type AddedKind, addedKinds } from "#model/kinds/releases/additions.ts"

const collectionPath = /^\/(?:api\/(v\w+)|apis\/([\w.-]+\/v\w+))(?:\/namespaces\/[^/]+)?\/([\w-]+)$/
const resourceVersion = "1"
const laterKinds = addedKinds.filter(({ since }) => !isAtLeast(defaultRelease, since))

async function* emptyWatch({ apiVersion, kind }: AddedKind, { query, signal }: Call): AsyncIterable<string> {
  if (query.get("sendInitialEvents") === "true") {
    const metadata = { resourceVersion, annotations: { "k8s.io/initial-events-end": "true" } }
    yield `${JSON.stringify({ type: "BOOKMARK", object: { kind, apiVersion, metadata } })}\n`
  }
  if (!signal.aborted) await once(signal, "abort")
}

/** Returns undefined unless it serves the request. The backend hears of a list or a watch that will get 404. */
export const unservedAt = (call: Call, resources: ReadonlyArray<ApiResource>): Reply | undefined => {
  const { backend, client, method, path, query } = call
  const [, coreVersion, apiVersion = coreVersion, plural] = collectionPath.exec(path) ?? []
  // /api/v1/namespaces/NAME/status has the form of a collection's path.
  if (method !== "GET" || apiVersion === undefined || plural === undefined || plural === "status") return undefined
  // An autoscaler asks for a missing metric at every sync, and does not wait for it.
  if (apiVersion.includes("metrics.k8s.io/")) return undefined
  if (resources.some((one) => one.plural === plural && groupVersionOf(one) === apiVersion)) return undefined
  const isWatch = /^(1|true)$/i.test(query.get("watch") ?? "")
  const next = laterKinds.find((one) => one.plural === plural && one.apiVersion === apiVersion)
  if (next === undefined || !(backend.servesNextRelease === true || isAtLeast(backend.release, next.since))) {
    backend.onUnserved?.({ apiVersion, plural, client, isOfInformer: isWatch || query.has("resourceVersion") })
    return undefined
  }
  if (isWatch) return { text: emptyWatch(next, call), mediaType: "application/json" }
  return { code: 200, object: { kind: `${next.kind}List`, apiVersion, metadata: { resourceVersion }, items: [] } }
}
