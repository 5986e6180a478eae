/** Finds the objects that a controller may have left as they were only because it stopped at an unreachable server. */
import { isCustom } from "#model/kinds/catalogue.ts"
import { refText } from "#properties/framework/object-ref.ts"
import { isOwnedBy, type Snapshot } from "#harness/modes/controller/trials/checks/transition.ts"
import { differingPaths, type Entry, type State } from "#harness/modes/controller/trials/state.ts"

const isSame = (a: Entry | undefined, b: Entry | undefined): boolean =>
  a === undefined || b === undefined ? a === b : differingPaths(a.fields, b.fields).length === 0

const entryWith = (state: State, key: string): Entry | undefined => state.find((entry) => entry.key === key)

/**
 * Returns a test for the keys that the controller may not have come to in a step.
 *
 * A controller often applies an edit to one child after another, and calls a server in between. For example, it updates
 * one StatefulSet, tells the database to stop its balancer, and then updates the next StatefulSet. If Plimsoll cannot
 * answer that call, the second StatefulSet keeps its old spec, although it would not in a real cluster.
 *
 * So this applies if the controller has changed an existing child, and then keeps failing at a server. An object that
 * the step has not changed then says nothing. A child that the controller has changed must still be right.
 */
export const unreachedIn = (
  before: State,
  after: Pick<Snapshot, "state" | "stopsAtServer">
): ((key: string) => boolean) => {
  if (after.stopsAtServer !== true) return () => false
  const owners = after.state.filter(({ isCreated, resource }) => !isCreated && isCustom(resource))
  const hasBegun = after.state.some((entry) => {
    const earlier = entryWith(before, entry.key)
    const isChild = entry.isCreated && owners.some(({ ref }) => isOwnedBy(entry, refText(ref)))
    return isChild && earlier?.uid === entry.uid && !isSame(earlier, entry)
  })
  return (key) => hasBegun && isSame(entryWith(before, key), entryWith(after.state, key))
}
