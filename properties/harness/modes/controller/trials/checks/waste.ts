/** Work that changes nothing for the user: pods that roll without a reason, and the writes of an idle controller. */
import { hasUnreadyPod } from "#harness/modes/controller/trials/checks/conventions.ts"
import { objectsFor, type Snapshot, type Transition } from "#harness/modes/controller/trials/checks/transition.ts"
import { createdWorkloads } from "#harness/modes/controller/trials/checks/workloads.ts"
import { leavesOnlyIn } from "#harness/modes/controller/trials/intent.ts"
import type { Observer } from "#harness/modes/controller/trials/observer.ts"
import type { Violation } from "#harness/modes/controller/trials/reference.ts"
import { namedRequest } from "#harness/modes/controller/trials/request-name.ts"
import { differingPaths, type Entry, type State } from "#harness/modes/controller/trials/state.ts"
import { refText } from "#properties/framework/object-ref.ts"

const template = "spec.template."
/** Such a field is meant for the pods, even if they get only a digest of it. */
const concernsPods = /restart|roll|annotation|label|version|secret|password|cert|config/i
/** ASSUMED: by then the writes that follow from a change are over. */
const aftermath_ms = 2_000
const idleWrites_min = 3

/** The workloads that exist before and after an edit of their owner. */
export const editedWorkloads = ({ after, before, earlier, intent, ownerOf, touched }: Transition): State =>
  createdWorkloads(after.state).filter((entry) => {
    const owner = ownerOf(entry) ?? ""
    const isEdited = touched.includes(owner) && earlier.has(owner) && intent.has(owner)
    return isEdited && before.state.some(({ uid }) => uid === entry.uid)
  })

/** True if a ConfigMap or a Secret that the pods read has changed. */
const hasNewFiles = ({ after, before }: Transition, workload: Entry): boolean => {
  const names = [...workload.values].flatMap(([path, all]) => (path.startsWith(template) ? all : []))
  return after.state
    .filter(({ ref }) => ["ConfigMap", "Secret"].includes(ref.kind) && names.includes(ref.name))
    .some(({ fields, uid }) => {
      const old = before.state.find((entry) => entry.uid === uid)
      return old === undefined || differingPaths(old.fields, fields).some((path) => !path.startsWith("metadata."))
    })
}

export const needlessRolls = (transition: Transition): ReadonlyArray<Violation> =>
  editedWorkloads(transition).flatMap((entry): ReadonlyArray<Violation> => {
    const { before, earlier, intent, ownerOf } = transition
    const owner = ownerOf(entry)!
    const old = before.state.find(({ uid }) => uid === entry.uid)!
    const changed = differingPaths(old.fields, entry.fields).filter((path) => path.startsWith(template))
    if (changed.length === 0 && old.template === entry.template) return []
    if (changed.some((path) => !path.startsWith(`${template}metadata.`)) || hasNewFiles(transition, entry)) return []
    const edits = [
      ...leavesOnlyIn(intent.get(owner), earlier.get(owner)),
      ...leavesOnlyIn(earlier.get(owner), intent.get(owner))
    ]
    const values = changed.flatMap((path) => [old, entry].flatMap((version) => version.values.get(path) ?? []))
    if (
      edits.length === 0 ||
      edits.some(({ path, value }) => concernsPods.test(path) || values.includes(String(value)))
    )
      return []
    const paths = [...new Set(edits.map(({ path }) => path))].slice(0, 3).join(", ")
    const what = changed[0] ?? "the order of a list"
    const roll = `an edit of ${paths} in ${owner} replaces the pods of ${refText(entry.ref)}`
    const message = `${roll}, although only ${what} changes`
    return [
      {
        id: "operator.no-needless-roll",
        objects: objectsFor(entry, [owner]),
        message,
        field: changed[0] ?? "spec.template"
      }
    ]
  })

export const isIdle = ({ isCutOff, isFailing, state }: Snapshot): boolean =>
  !isFailing && !isCutOff && !hasUnreadyPod(state)

export const idleWrites = (observer: Observer): ReadonlyArray<Violation> => {
  const { foreignChanges_ms, lastProgress_ms, timedWrites, tracker } = observer
  const isReaction = (at_ms: number): boolean =>
    foreignChanges_ms.some((change_ms) => change_ms <= at_ms && at_ms <= change_ms + aftermath_ms)
  const late = timedWrites.filter(({ at_ms }) => at_ms > lastProgress_ms + aftermath_ms && !isReaction(at_ms))
  return [...Map.groupBy(late, ({ request }) => request)]
    .filter(([, writes]) => writes.length >= idleWrites_min)
    .map(([request, writes]) => {
      const { key, resource } = namedRequest(request)
      const interval_s = Math.round((writes.at(-1)!.at_ms - writes[0]!.at_ms) / (writes.length - 1) / 1_000)
      const pace = `about every ${Math.max(1, interval_s)} s`
      const message = `the idle controller sends "${request}" ${pace}, and changes nothing but timestamps`
      return { id: "operator.idle-writes-nothing", objects: [tracker.refFor(resource, key)], message }
    })
}
