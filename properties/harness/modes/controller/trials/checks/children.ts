/** The checks of deletions: a deleted child comes back, and the children of a deleted object go with it. */
import {
  asksForRetention,
  isRetainedKind,
  mayHoldCredentials,
  reportsProblem
} from "#harness/modes/controller/trials/checks/conventions.ts"
import {
  entryOf,
  hasOwnProblem,
  isAtRest,
  objectsFor,
  type Transition
} from "#harness/modes/controller/trials/checks/transition.ts"
import { subjectOfTarget } from "#harness/modes/controller/trials/intent.ts"
import type { Violation } from "#harness/modes/controller/trials/reference.ts"
import { type Entry, outsideKind, type State } from "#harness/modes/controller/trials/state.ts"
import { refText } from "#properties/framework/object-ref.ts"

/** The object of the controller that the step deleted, if the controller should still want it. */
export const deletedChild = (transition: Transition): Entry | undefined => {
  const { before, ownerOf, step } = transition
  const child = step?.type === "delete" ? entryOf(before.state, subjectOfTarget(step.target)) : undefined
  if (child?.isCreated !== true || isRetainedKind(child.ref.kind) || before.isFailing) return undefined
  const owner = ownerOf(child)
  if (owner === undefined || isAtRest(transition, owner)) return undefined
  return hasOwnProblem(before, owner) ? undefined : child
}

const mentions = ({ values }: Entry, name: string, prefix = ""): boolean =>
  [...values].some(([path, all]) => path.startsWith(prefix) && all.includes(name))

/** True of a file that the owner's status lists as made, and that nothing uses, such as a script that ran once. */
const wasMadeOnce = (child: Entry, owner: Entry | undefined, state: State): boolean => {
  if (!["ConfigMap", "Secret"].includes(child.ref.kind) || owner === undefined) return false
  const others = state.filter((entry) => entry.isCreated && entry.key !== child.key)
  const isUsed = others.some((entry) => mentions(entry, child.ref.name, "spec."))
  return mentions(owner, child.ref.name, "status.") && others.length > 0 && !isUsed
}

export const missingChild = (transition: Transition): ReadonlyArray<Violation> => {
  const { after, before, ownerOf } = transition
  const child = deletedChild(transition)
  if (child === undefined || after.state.some(({ key }) => key === child.key)) return []
  const owner = ownerOf(child)
  // A controller that cannot make the same credentials again says so.
  const isMeant =
    wasMadeOnce(child, entryOf(before.state, owner), before.state) ||
    (child.ref.kind === "Secret" && reportsProblem(entryOf(after.state, owner)))
  return [
    {
      id: isMeant ? "operator.nothing-retained" : "operator.deleted-child-returns",
      objects: objectsFor(child, [owner]),
      message: `${refText(child.ref)} of ${owner} was deleted, and the controller did not create it again`
    }
  ]
}

/** The subjects that the step deleted, and whose children should go too. */
export const deletedOwners = ({ earlier, intent, step, touched }: Transition): ReadonlyArray<string> => {
  if (step?.type === "delete" && step.cascade === "Orphan") return []
  return touched.filter((subject) => !intent.has(subject) && !asksForRetention(earlier.get(subject)))
}

export const leftChildren = (transition: Transition): ReadonlyArray<Violation> => {
  const { after, before, intent, ownerOf } = transition
  const deleted = deletedOwners(transition).filter((subject) => !isAtRest(transition, subject))
  const namesakes = new Set([...intent.keys()].map((subject) => subject.split(/[ /]/).at(-1)))
  return after.state.flatMap((entry): ReadonlyArray<Violation> => {
    const owner = entry.isCreated ? ownerOf(entry) : undefined
    if (owner === undefined || !deleted.includes(owner) || isRetainedKind(entry.ref.kind)) return []
    // The garbage collector keeps what has another owner, and an object with the same name may need the rest.
    if (entry.values.has("metadata.owners[]") || namesakes.has(owner.split(/[ /]/).at(-1))) return []
    if (transition.unstable.has(entry.uid)) return []
    const isMeant = (after.isCutOff && entry.ref.kind === outsideKind) || mayHoldCredentials(entry, [before.state])
    return [
      {
        id: isMeant ? "operator.nothing-retained" : "operator.children-deleted",
        objects: objectsFor(entry, [owner]),
        message: `${refText(entry.ref)} was created for ${owner}, and remains after its deletion`
      }
    ]
  })
}
