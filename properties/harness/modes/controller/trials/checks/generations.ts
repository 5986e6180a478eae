/** An object's observedGeneration catches up with its generation. */
import { isCustom } from "#model/kinds/catalogue.ts"
import {
  hasFinished,
  hasUnreadyPod,
  isPaused,
  reportsProblem
} from "#harness/modes/controller/trials/checks/conventions.ts"
import type { Snapshot } from "#harness/modes/controller/trials/checks/transition.ts"
import type { Intent } from "#harness/modes/controller/trials/intent.ts"
import type { Violation } from "#harness/modes/controller/trials/reference.ts"
import type { Entry, State } from "#harness/modes/controller/trials/state.ts"
import { refText } from "#properties/framework/object-ref.ts"

/** The user's objects whose generation the controller should have observed. Many note it only after a success. */
export const observedObjects = ({ isCutOff, isFailing, state }: Snapshot, intent: Intent): State => {
  if (isFailing || isCutOff || hasUnreadyPod(state)) return []
  return state.filter((entry) => {
    if (!isCustom(entry.resource) || entry.observedGeneration === undefined || !intent.has(refText(entry.ref)))
      return false
    const isTerminating = entry.fields.has("metadata.terminating")
    return !isTerminating && !isPaused(intent.get(refText(entry.ref))) && !hasFinished(entry) && !reportsProblem(entry)
  })
}

const leadOf = ({ generation = 0, observedGeneration = generation }: Entry): number => observedGeneration - generation

/** No problem or pause explains a generation that the object has never had. */
const wrongObjects = (snapshot: Snapshot, intent: Intent): State => [
  ...observedObjects(snapshot, intent).filter((entry) => leadOf(entry) < 0),
  ...snapshot.state.filter((entry) => isCustom(entry.resource) && entry.isWritten && leadOf(entry) > 0)
]

export const staleGenerations = (snapshot: Snapshot, intent: Intent): ReadonlyArray<Violation> =>
  wrongObjects(snapshot, intent).map(({ generation, observedGeneration, ref }) => ({
    id: "operator.generation-observed",
    objects: [ref],
    field: "status.observedGeneration",
    message: `${refText(ref)} has generation ${generation}, but observedGeneration stays ${observedGeneration}`
  }))
