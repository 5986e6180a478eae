/**
 * Checks the response of an admission webhook.
 *
 * Source: apiserver admission/plugin/webhook/{request/admissionreview.go,errors/statuserror.go}, v1.36.
 */
import { failure } from "#impl/api-server/status.ts"
import type { WebhookAnswer } from "#impl/ports/webhooks.ts"
import { isRecord } from "#model/objects/custom-schema.ts"
import type { Status } from "#model/objects/status.ts"

export type Decided =
  | { readonly type: "allowed"; readonly patch: ReadonlyArray<object>; readonly warnings: ReadonlyArray<string> }
  | { readonly type: "denied"; readonly status: Status }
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
    const patch: unknown = JSON.parse(new TextDecoder().decode(bytes)) ?? []
    return Array.isArray(patch) ? patch as ReadonlyArray<object> : undefined
  } catch {
    return undefined
  }
}

export const decidedBy = (answer: WebhookAnswer, name: string, uid: string): Decided => {
  const invalid = (reason: string): Decided =>
    ({ type: "failed", reason: `received invalid webhook response: ${reason}` })
  if ("error" in answer) return { type: "failed", reason: `failed to call webhook: ${answer.error}` }
  const response = isRecord(answer.body) ? answer.body["response"] : undefined
  if (!isRecord(response)) return invalid("webhook response was absent")
  if (response["uid"] !== uid) return invalid(`expected response.uid="${uid}", got ${JSON.stringify(response["uid"])}`)
  if (response["allowed"] !== true) return { type: "denied", status: denial(name, response["status"]) }
  const patch = response["patch"] ? patchIn(response["patch"]) : []
  if (patch === undefined) return invalid("response.patch is not a JSON patch in base64")
  if (patch.length > 0 && response["patchType"] !== "JSONPatch") return invalid("response.patchType is not JSONPatch")
  return { type: "allowed", patch, warnings: [response["warnings"]].flat().filter((one) => typeof one === "string") }
}
