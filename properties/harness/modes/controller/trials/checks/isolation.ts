/** Two objects of one kind do not disturb each other, unless one of them names the other. */
import {
  beyond,
  hasOwnProblem,
  isAtRest,
  isOwnedBy,
  objectsFor,
  shownValues,
  type Transition
} from "#harness/modes/controller/trials/checks/transition.ts"
import { contentOf, leavesOf, leavesOnlyIn } from "#harness/modes/controller/trials/intent.ts"
import type { Violation } from "#harness/modes/controller/trials/reference.ts"
import type { Entry, State } from "#harness/modes/controller/trials/state.ts"
import { refOfText, refText } from "#properties/framework/object-ref.ts"

export interface Neighbours {
  /** The subject that the step created, edited or deleted. */
  readonly actor: string
  readonly other: string
}

export const neighboursIn = (transition: Transition): ReadonlyArray<Neighbours> => {
  const { earlier, intent, touched } = transition
  const names = (subject: string, named: string): boolean =>
    leavesOf(contentOf(intent.get(subject) ?? earlier.get(subject))).some(
      ({ path, value }) => value === refOfText(named).name && !/label|selector|image/i.test(path)
    )
  const others = [...intent.keys()].filter((subject) => !touched.includes(subject) && !isAtRest(transition, subject))
  return touched
    .flatMap((actor) => others.map((other) => ({ actor, other })))
    .filter(({ actor, other }) => refOfText(actor).kind === refOfText(other).kind && !actor.startsWith("Namespace "))
    .filter(({ actor, other }) => names(other, other) || (!names(actor, other) && !names(other, actor)))
}

const wordsOf = (values: ReadonlyArray<string>): ReadonlyArray<string> => values.flatMap((text) => text.split(/[^\w]+/))

/** What a shared list gains or loses is no disturbance, but a replaced value is. */
const isReplaced = (before: ReadonlyArray<string>, after: ReadonlyArray<string>): boolean =>
  beyond(wordsOf(before), wordsOf(after)).length > 0 && beyond(wordsOf(after), wordsOf(before)).length > 0

const childrenOf = ({ ownerOf }: Transition, state: State, subject: string): State =>
  state.filter((entry) => entry.isCreated && (ownerOf(entry) === subject || isOwnedBy(entry, subject)))

const violation = (entry: Entry, { actor, other }: Neighbours, message: string, field?: string): Violation => ({
  id: "operator.objects-independent",
  objects: objectsFor(entry, [other, actor]),
  message,
  ...(field !== undefined && { field })
})

const changedChildren = (transition: Transition, pair: Neighbours): ReadonlyArray<Violation> => {
  const { after, before, unstable } = transition
  const isSteady = ({ family, key, ref }: Entry): boolean =>
    ref.kind !== "Job" && !key.endsWith("*") && !unstable.has(key) && !unstable.has(family)
  const lead = (entry: Entry): string => `after a change of ${pair.actor}, ${refText(entry.ref)} of ${pair.other}`
  return childrenOf(transition, before.state, pair.other)
    .filter(isSteady)
    .flatMap((entry) => {
      const now = after.state.find(({ key }) => key === entry.key)
      if (now === undefined) return [violation(entry, pair, `${lead(entry)} is gone`)]
      const replaced = [...entry.values].filter(([path, values]) => {
        if (/^status\.|\.annotations\./.test(path) || unstable.has(`${entry.key} ${path}`)) return false
        return isReplaced(values, now.values.get(path) ?? [])
      })
      return replaced.map(([path, values]) => {
        const current = now.values.get(path)!
        const change = `${shownValues(entry, current, values[0])} instead of ${shownValues(entry, values, current[0])}`
        const text = entry.ref.kind === "Secret" ? "another value" : change
        return violation(entry, pair, `${lead(entry)} has ${text} in ${path}`, path)
      })
    })
}

/** A new object with the spec of another needs the same children, unless the controller ignores or refuses it. */
const lackingChildren = (transition: Transition, pair: Neighbours): ReadonlyArray<Violation> => {
  const { after, before, earlier, intent } = transition
  const { actor, other } = pair
  if (earlier.has(actor) || hasOwnProblem(after, actor)) return []
  const differing = leavesOnlyIn(contentOf(intent.get(actor)), contentOf(intent.get(other)))
  const isCopy = differing.every(({ value }) => String(value).includes(refOfText(actor).name))
  const own = childrenOf(transition, after.state, actor)
  const isHindered = after.isFailing && refOfText(actor).namespace === refOfText(other).namespace
  if (!isCopy || (own.length === 0 && !isHindered)) return []
  const theirs = childrenOf(transition, before.state, other).filter(({ ref }) => !["Job", "Pod"].includes(ref.kind))
  const lackingKinds = beyond(...([theirs, own].map((all) => all.map(({ ref }) => ref.kind)) as [[], []]))
  const ownNames = own.map(({ ref }) => ref.name.replace(refOfText(actor).name, refOfText(other).name))
  return theirs
    .filter(({ ref }) => lackingKinds.includes(ref.kind) && !ownNames.includes(ref.name))
    .map((entry) => violation(entry, pair, `${actor} gets no ${entry.ref.kind} like ${refText(entry.ref)} of ${other}`))
}

const labelsAt = ({ fields }: Entry, prefix: string): ReadonlyArray<string> =>
  [...fields]
    .filter(([path]) => path.startsWith(prefix))
    .map(([path, value]) => `${path.slice(prefix.length)}=${value}`)

const selectsPodsOf = (selecting: Entry, workload: Entry): boolean => {
  const selector = labelsAt(
    selecting,
    selecting.ref.kind === "Service" ? "spec.selector." : "spec.selector.matchLabels."
  )
  const labels = labelsAt(workload, "spec.template.metadata.labels.")
  return (
    selecting.ref.namespace === workload.ref.namespace && selector.length > 0 && beyond(selector, labels).length === 0
  )
}

/** The user may have given both objects the same labels, so a selector that the spec has is left out. */
const sharedSelectors = (transition: Transition, pair: Neighbours): ReadonlyArray<Violation> => {
  const { after, intent } = transition
  const own = childrenOf(transition, after.state, pair.actor)
  const theirs = childrenOf(transition, after.state, pair.other).filter((entry) => !own.includes(entry))
  const isGiven = leavesOf(contentOf(intent.get(pair.actor))).some(({ path }) => /selector\./i.test(path))
  return own
    .filter(({ ref }) => !isGiven && (ref.kind === "Service" || ref.kind === "PodDisruptionBudget"))
    .filter((entry) => !isOwnedBy(entry, pair.other) && own.some((workload) => selectsPodsOf(entry, workload)))
    .filter((entry) => theirs.some((workload) => selectsPodsOf(entry, workload)))
    .map((entry) => {
      const message = `${refText(entry.ref)} of ${pair.actor} also selects the pods of ${pair.other}`
      return violation(entry, pair, message, "spec.selector")
    })
}

export const disturbances = (transition: Transition): ReadonlyArray<Violation> =>
  neighboursIn(transition).flatMap((pair) => [
    ...changedChildren(transition, pair),
    ...lackingChildren(transition, pair),
    ...sharedSelectors(transition, pair)
  ])
