/** The log subresource of pods. */
import type { Call, Reply } from "#impl/http/call.ts"
import { notSimulated } from "#impl/http/refusals.ts"

/** Returns undefined for any other path. Throws Refusal. */
export const logAt = ({ path }: Call): Promise<Reply> | undefined => {
  if (/^\/api\/v1\/namespaces\/[^/]+\/pods\/[^/]+\/log$/.test(path)) throw notSimulated("pods/log")
  return undefined
}
