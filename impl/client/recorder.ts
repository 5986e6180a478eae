/** client/recorder: writes the events of a request to the journal. Spec: model/client.ts. */
import type { CallResult } from "#impl/client/transport.ts"
import type { Journal, StateOf } from "#impl/journal.ts"
import type { Request } from "#impl/ports/api.ts"
import type { charts } from "#model/client.ts"
import type { EventOf } from "#model/events.ts"
import { slashed, spaced } from "#model/objects/string-interning.ts"
import type { SyncFacts } from "#model/events/client.ts"

type State = StateOf<(typeof charts)["client.request"]>
type RequestEvent = EventOf<"request">
export type Mutation =
  Extract<Request, { readonly verb: "create" | "update" | "patch" | "delete" | "deletecollection" }>

const nameOf = (request: Request): string =>
  "name" in request ? request.name : "object" in request ? request.object.metadata?.name ?? "" : ""
const keyOf = (request: Request): string =>
  request.namespace === "" || request.namespace === undefined
    ? nameOf(request) : `${request.namespace}/${nameOf(request)}`
/** The kind of message on the network. Each kind has its own random latencies. */
export const kindOf = (request: Request): string =>
  slashed(spaced(request.verb, request.resource), slashed(request.namespace ?? "", nameOf(request)))

/** Records the lifecycle of one request in the journal. */
export interface Recorder {
  readonly sent: () => void
  readonly postponed: (code: number, after_s: number) => void
  readonly ended: (response: CallResult) => void
}

/** A server that timed out waiting for etcd does not know whether the write took effect. */
export const isServerTimeout = (response: CallResult): boolean =>
  response.type === "status" && response.status.code === 504

export const recorderOf = (
  journal: Journal["Service"], entity: string, request: Mutation, timeout_ms: number, sync?: SyncFacts
): Recorder => {
  const write = (event: RequestEvent, state: State): void => journal.wrote("client.request", entity, event, state)
  const sent: RequestEvent = {
    type: "request.sent", verb: request.verb, resource: request.resource, key: keyOf(request), timeout_ms,
    ...("subresource" in request && request.subresource !== undefined ? { subresource: request.subresource } : {}),
    ...sync && { sync }
  }
  return {
    sent: () => write(sent, "sent"),
    postponed: (code, after_s) => write({ type: "request.postponed", code, retryAfter_s: after_s }, "waiting"),
    ended: (response) => {
      if (response.type === "object") {
        const { uid, resourceVersion } = response.object.metadata
        // A real API server answers a deletion that another one has overtaken with an object without a version.
        const version = resourceVersion === undefined ? {} : { uid, revision: Number(resourceVersion) }
        write({ type: "request.answered", code: response.code, ...version }, "succeeded")
      } else if (response.type === "unsent") write({ type: "request.unreached", ...sync && { sync } }, "unreached")
      else if (response.type === "list") write({ type: "request.answered", code: 200 }, "succeeded")
      else if (response.type === "unknown") write({ type: "request.outcomeUnknown", reason: response.reason },
        "unknown")
      else if (isServerTimeout(response)) write({ type: "request.outcomeUnknown", reason: "server timeout" }, "unknown")
      else if (response.type === "status") {
        const { code, reason, status } = response.status
        const isFailure = status === "Failure"
        write({ type: "request.answered", code, ...(reason === undefined ? {} : { reason }) },
          isFailure ? "refused" : "succeeded")
      }
    }
  }
}

/** Records that a sync begins a get or a list, and returns the recorder of its response. */
export const liveReadRecorder = (
  journal: Journal["Service"], entity: string, request: Request, sync: SyncFacts
): Pick<Recorder, "ended"> => {
  const began = { type: "liveRead.began", resource: request.resource, key: keyOf(request), sync } as const
  journal.wrote("client.liveRead", entity, began, "reading")
  return {
    ended: (response) => {
      const metadata = response.type === "object" ? response.object.metadata : undefined
      const found = metadata && { uid: metadata.uid, revision: Number(metadata.resourceVersion) }
      const listed = response.type === "list" ? { revision: Number(response.resourceVersion) } : undefined
      const refused = response.type === "status" && !isServerTimeout(response) && { code: response.status.code }
      journal.wrote("client.liveRead", entity, { type: "liveRead.ended", ...found, ...listed, ...refused }, "ended")
    }
  }
}

/** Reads, dry runs and the writes of Leases, apart from deletions, are not in the journal. */
export const isJournalled = (request: Mutation): boolean =>
  request.dryRun !== true && (request.resource !== "leases" || request.verb.startsWith("delete"))
