/**
 * client/errors: why a request failed, with one tag for each reason that a caller handles. Spec: model/client.ts.
 *
 * A rejection carries the server's metav1.Status and had no effect. Without a response the outcome is unknown.
 */
import { Schema } from "effect"
import { json } from "#model/events/json.ts"
import type { Status } from "#model/objects/status.ts"

const rejectionFields = { status: json<Status>() }

export class NotFound extends Schema.TaggedError<NotFound>()("NotFound", rejectionFields) {}
/** The name is taken. With generateName, an unrelated object may hold it. */
export class AlreadyExists extends Schema.TaggedError<AlreadyExists>()("AlreadyExists", rejectionFields) {}
/** The object was modified concurrently, or a precondition does not hold. */
export class Conflict extends Schema.TaggedError<Conflict>()("Conflict", rejectionFields) {}
/** The requested resourceVersion has been compacted (reasons Expired and Gone). */
export class Expired extends Schema.TaggedError<Expired>()("Expired", rejectionFields) {}
export class Invalid extends Schema.TaggedError<Invalid>()("Invalid", rejectionFields) {}
/** Returned once the Retry-After retries, if any, are exhausted. */
export class TooManyRequests extends Schema.TaggedError<TooManyRequests>()("TooManyRequests", rejectionFields) {}
/** Any other rejection. No caller distinguishes these reasons by tag. */
export class Refused extends Schema.TaggedError<Refused>()("Refused", rejectionFields) {}
/** No response: the request may or may not have taken effect. The caller must read the object to find out. */
export class OutcomeUnknown extends Schema.TaggedError<OutcomeUnknown>()("OutcomeUnknown", {
  reason: Schema.Literals(["timeout", "connection lost"])
}) {}
/** The request was never sent: no API server could be reached. It had no effect. */
export class Unreachable extends Schema.TaggedError<Unreachable>()("Unreachable", { address: Schema.String }) {}

export type Rejection = NotFound | AlreadyExists | Conflict | Expired | Invalid | TooManyRequests | Refused
export type ApiError = Rejection | OutcomeUnknown | Unreachable

export const errorFromStatus = (status: Status): Rejection => {
  switch (status.reason) {
    case "NotFound": return new NotFound({ status })
    case "AlreadyExists": return new AlreadyExists({ status })
    case "Conflict": return new Conflict({ status })
    case "Expired":
    case "Gone": return new Expired({ status })
    case "Invalid": return new Invalid({ status })
    case "TooManyRequests": return new TooManyRequests({ status })
    default: return new Refused({ status })
  }
}

/** A short reason: the server's reason (or its code if it gave none), "unknown" or "unreachable". */
export const reasonOf = (error: ApiError): string => {
  switch (error._tag) {
    case "OutcomeUnknown": return "unknown"
    case "Unreachable": return "unreachable"
    default: return error.status.reason ?? String(error.status.code)
  }
}

/** The server's message, or else the short reason. */
export const messageOf = (error: ApiError): string =>
  "status" in error ? error.status.message ?? reasonOf(error) : reasonOf(error)

/** Whether the Status lists a cause with this reason. */
export const hasCause = (error: ApiError, reason: string): boolean => "status" in error
  && error.status.details?.causes?.some((cause) => cause.reason === reason) === true
