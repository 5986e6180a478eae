/** Says briefly why the API server refused a write. Its own message may print a whole spec, or list what may change. */
import type { Request } from "#impl/ports/api.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { Status } from "#model/objects/status.ts"
import { leavesOnlyIn } from "#harness/modes/controller/trials/intent.ts"
import { isImmutableIn } from "#harness/modes/controller/trials/checks/conventions.ts"

const text_max = 200
const fields_max = 3

const clipped = (text: string): string => (text.length > text_max ? `${text.slice(0, text_max - 1)}…` : text)

/** Kubernetes leaves the rest of a pod's spec as it was created. */
const mutableInPod = /\.image$|^spec\.(tolerations|activeDeadlineSeconds|terminationGracePeriodSeconds)/

/** The fields below `parent` that the request would change, and that cannot change. */
const changedFields = (request: Request, stored: ApiObject, parent: string): ReadonlyArray<string> => {
  const sent = "object" in request ? request.object : "patch" in request && request.patch
  const removed = "object" in request ? leavesOnlyIn(stored, sent) : []
  const isFixed = (path: string): boolean =>
    stored.kind === "Pod" ? !mutableInPod.test(path) : isImmutableIn(stored.kind, path)
  const [added = [], lost = []] = [leavesOnlyIn(sent, stored), removed].map((leaves) =>
    leaves.map(({ path }) => path).filter((path) => path.startsWith(`${parent}.`) && isFixed(path))
  )
  // The server fills in defaults, so a field that the request lacks matters only if nothing else explains the refusal.
  return [...new Set(added.length > 0 ? added : lost)]
}

export const refusalText = (
  { details, message = "" }: Status,
  request: Request,
  stored: ApiObject | undefined
): string => {
  const [cause, ...others] = details?.causes ?? []
  if (cause?.field === undefined || message.length <= text_max) return clipped(message)
  const changed = stored === undefined || request.verb === "create" ? [] : changedFields(request, stored, cause.field)
  const more = others.length === 0 ? "" : ` (and ${others.length} more)`
  if (changed.length > 0) return `${changed.slice(0, fields_max).join(", ")} cannot be changed${more}`
  const withoutValue = (cause.message ?? "").replace(/: \S*[{[].{40,}[}\]]: /s, ": ")
  return clipped(`${cause.field}: ${withoutValue}`) + more
}
