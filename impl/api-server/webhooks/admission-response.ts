/**
 * Checks the response of an admission webhook.
 *
 * Source: apiserver admission/plugin/webhook/{request/admissionreview.go,errors/statuserror.go}, v1.36.
 */
import { failure } from "#impl/api-server/status.ts"
import type { WebhookAnswer } from "#impl/ports/webhooks.ts"
import { parseExactJson } from "#model/objects/large-integers.ts"
import type { Status } from "#model/objects/status.ts"
import type { Phase } from "#impl/api-server/webhooks/matching.ts"
import { isRecord } from "#model/objects/record.ts"

export type Decided =
  | { readonly type: "allowed"; readonly patch: ReadonlyArray<object>; readonly warnings: ReadonlyArray<string> }
  | { readonly type: "denied"; readonly status: Status; readonly warnings: ReadonlyArray<string> }
  /** The webhook's failurePolicy decides. */
  | { readonly type: "failed"; readonly reason: string }

const denial = (name: string, given: unknown): Status => {
  const { code, details, message, reason } = isRecord(given) ? given : {} as Readonly<Record<string, unknown>>
  const why = [message, reason].find((one) => typeof one === "string" && one !== "") as string | undefined
  return failure(Number.isInteger(code) && Number(code) >= 400 && Number(code) < 600 ? Number(code) : 400,
    typeof reason === "string" ? reason as Status["reason"] : undefined,
    `admission webhook "${name}" denied the request${why === undefined ? " without explanation" : `: ${why}`}`,
    isRecord(details) ? { ...details, retryAfterSeconds: undefined } as never : undefined)
}

const patchIn = (encoded: unknown): ReadonlyArray<object> | undefined => {
  try {
    const bytes = Uint8Array.from(atob(encoded as string), (character) => character.charCodeAt(0))
    const patch: unknown = parseExactJson(new TextDecoder().decode(bytes)) ?? []
    return Array.isArray(patch) ? patch as ReadonlyArray<object> : undefined
  } catch {
    return undefined
  }
}

/** What the webhook was sent. */
export interface Asked {
  readonly name: string
  readonly phase: Phase
  readonly apiVersion: string
  readonly uid: string
}
type Fields = Readonly<Record<string, unknown>>

/** Only version v1 of AdmissionReview has these rules. */
const flawOf = (review: Fields, { patch, patchType, uid }: Fields, asked: Asked): string | undefined => {
  if (uid !== asked.uid) return `expected response.uid="${asked.uid}", got ${JSON.stringify(uid ?? "")}`
  const expected = `${asked.apiVersion}, Kind=AdmissionReview`
  const found = `${String(review["apiVersion"] ?? "/")}, Kind=${String(review["kind"] ?? "")}`
  if (found !== expected) return `expected webhook response of ${expected}, got ${found}`
  if (!patch && !patchType) return undefined
  if (asked.phase === "validating") return `validating webhook may not return response.${patch ? "patch" : "patchType"}`
  if (!patch) return "webhook returned response.patchType but not response.patch"
  return patchType === "JSONPatch" ? undefined : "response.patchType is not JSONPatch"
}

export const decidedBy = (answer: WebhookAnswer, asked: Asked): Decided => {
  const invalid = (reason: string): Decided =>
    ({ type: "failed", reason: `received invalid webhook response: ${reason}` })
  if ("error" in answer) return { type: "failed", reason: `failed to call webhook: ${answer.error}` }
  const response = isRecord(answer.body) ? answer.body["response"] : undefined
  if (!isRecord(response)) return invalid("webhook response was absent")
  const flaw = asked.apiVersion.endsWith("/v1") ? flawOf(answer.body as Fields, response, asked) : undefined
  if (flaw !== undefined) return invalid(flaw)
  const warnings = [response["warnings"]].flat().filter((text) => typeof text === "string")
  if (response["allowed"] !== true) return { type: "denied", status: denial(asked.name, response["status"]), warnings }
  const patch = response["patch"] ? patchIn(response["patch"]) : []
  if (patch === undefined) return invalid("response.patch is not a JSON patch in base64")
  return { type: "allowed", patch, warnings }
}
