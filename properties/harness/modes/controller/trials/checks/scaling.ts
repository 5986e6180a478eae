/** A controller that gives a workload no replicas leaves them to an autoscaler, and its updates must keep them. */
import type { Mutation } from "#impl/client/recorder.ts"
import type { CallResult } from "#impl/client/transport.ts"
import { subjectOfTarget } from "#harness/modes/controller/trials/intent.ts"
import { entryOf, objectsFor, type Transition } from "#harness/modes/controller/trials/checks/transition.ts"
import type { Violation } from "#harness/modes/controller/trials/reference.ts"
import type { Entry } from "#harness/modes/controller/trials/state.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { refText } from "#properties/framework/object-ref.ts"

const field = "spec.replicas"

/** The API server then sets the default. */
const removesReplicas = (write: Mutation): boolean => {
  if ("subresource" in write && write.subresource !== undefined) return false
  if (write.verb === "patch") return (write.patch as { spec?: { replicas?: unknown } }).spec?.replicas === null
  return write.verb === "update" && typeof fieldOf(write.object, field) !== "number"
}

export class Scaling {
  /** The controller's writes to those children. */
  cases = 0
  /** By uid: the children that a step has scaled, and that the controller has left so. */
  readonly #scaled = new Map<string, { readonly entry: Entry; readonly owner: string | undefined }>()

  /** Call this when a step has settled. */
  onSettled({ after, before, ownerOf, step }: Transition): void {
    if (step?.type !== "patch" && step?.type !== "scale") return
    const subject = subjectOfTarget(step.target)
    const entry = entryOf(after.state, subject)
    if (entry?.isCreated !== true || entry.fields.get(field) === entryOf(before.state, subject)?.fields.get(field)) {
      return
    }
    this.#scaled.set(entry.uid, { entry, owner: ownerOf(entry) })
  }

  onWritten(write: Mutation, result: CallResult): Violation | undefined {
    const scaled = result.type === "object" ? this.#scaled.get(result.object.metadata.uid ?? "") : undefined
    if (scaled === undefined || result.type !== "object") return undefined
    const { entry, owner } = scaled
    const replicas = String(fieldOf(result.object, field))
    this.cases++
    if (replicas === entry.fields.get(field)) return undefined
    this.#scaled.delete(entry.uid)
    if (!removesReplicas(write)) return undefined
    const scaling = `${refText(entry.ref)} was scaled to ${entry.fields.get(field)}`
    const message = `${scaling}, and a later write without ${field} reset it to ${replicas}`
    return { id: "operator.scale-kept", objects: objectsFor(entry, [owner]), field, message }
  }
}
