/**
 * Turns a property of `always`, `leadsTo`, `eventually` or `sometimes` into one of the exhaustive search.
 *
 * The search checks beside it that the components' writes end in every fair run. Each such run then has a last state,
 * which is quiescent. So an `eventually` holds if it is true in every quiescent state, and a `leadsTo` holds without
 * its deadline if no object meets its premise there.
 */
import type { Caches } from "#model/caches.ts"
import { patched, type Stored } from "#model/composition/requests.ts"
import type { CommitProperty, Moment, RuleProperty, StateProperty } from "#model/composition/scope.ts"
import type { ApiObject, Resource } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import type { Property } from "#properties/framework/property.ts"
import { listOf, nameOf } from "#properties/framework/property/declaration.ts"
import type { StateContext, StateDeclaration } from "#properties/framework/property/kinds.ts"
import { callbacksOf } from "#properties/framework/property/observation.ts"
import { isViolation } from "#properties/framework/property/violation.ts"
import { needsOf } from "#properties/framework/required-events.ts"
import { type Reader, searchedResources } from "#harness/model-check/declared/reads.ts"
import { asStored } from "#harness/model-check/explore/composition/anonymity.ts"
import { resourceOf } from "#harness/model-check/explore/composition/reads.ts"
import { unfaithfulFieldIn } from "#harness/model-check/declared/unfaithful-fields.ts"

/** The result for a subject that meets the premise. */
interface Case {
  readonly problem: string | undefined
}

const noProblem: Case = { problem: undefined }

/** The API server returns these counts also before a controller has written them. The model leaves them out. */
const requiredCounts: Readonly<Record<string, ReadonlyArray<string>>> = {
  DaemonSet: ["currentNumberScheduled", "desiredNumberScheduled", "numberMisscheduled", "numberReady"],
  PodDisruptionBudget: ["currentHealthy", "desiredHealthy", "disruptionsAllowed", "expectedPods"],
  ReplicaSet: ["replicas"],
  StatefulSet: ["availableReplicas", "replicas"]
}
const served = new WeakMap<ApiObject, ApiObject>()

const asServed = (object: ApiObject): ApiObject => {
  const zeros = requiredCounts[object.kind]?.map((field) => [field, 0])
  if (zeros === undefined) return object
  const { status } = object as { readonly status?: object }
  return served.getOrInsertComputed(object, () => ({ ...object, status: { ...Object.fromEntries(zeros), ...status } }))
}

export const resourceIn = (each: string): string => each.replace(/\.(?:created|updated|deleted)$/, "")

/** Undefined for a property that only a monitor can check. */
export const declarationOf = (property: Property): StateDeclaration | undefined =>
  property.expectation?.declaration ?? (callbacksOf(property) as StateDeclaration | undefined)

/** What the declaration names and the search lacks. Each completes "it reads …". */
export const lackingFor = (property: Property): ReadonlyArray<string> => {
  const declared = declarationOf(property)
  if (declared === undefined) return ["events, as a monitor does"]
  const named = [...listOf(declared.each).map(resourceIn), ...needsOf(property)]
  const resources = new Set(named.filter((name) => !searchedResources.has(name)))
  if (resources.size > 0 || property.expectation === undefined) return [...resources]
  const unfaithful = unfaithfulFieldIn(property.expectation.source, named[0]!, false)
  return unfaithful === undefined ? [] : [`the field ${unfaithful.field}`]
}

/** The commit that has changed a subject. */
interface Commit {
  readonly previous: ApiObject | undefined
}

/** Without a commit, a read of `previous` is refused. */
const contextOf = (now: Caches, commit: Commit | undefined, reads: Reader): StateContext => {
  const history = new Proxy({}, { get: (_, name) => (name === "now" ? now : reads.refuse(`history.${String(name)}`)) })
  const known: Readonly<Record<string | symbol, unknown>> = { now, history, ...commit }
  return new Proxy({}, { get: (_, name) => (name in known ? known[name] : reads.refuse(String(name))) })
}

/** Undefined if the subject does not meet the premise, or is exempt. */
const caseOf = (property: Property, subject: ApiObject, context: StateContext): Case | undefined => {
  const { check, unless = [], while: premise } = declarationOf(property)!
  if (premise !== undefined && !premise(subject, context)) return undefined
  // An exemption that ends at a time has ended in a quiescent state.
  if (unless.some(({ when }) => when(subject, context) === true)) return undefined
  // The path to a case of a `sometimes` is sought like a counterexample.
  if (property.kind === "sometimes") return { problem: `${nameOf(subject)} reaches it` }
  const unchecked = property.kind === "leadsTo" ? "meets the premise for ever" : true
  const checked = check?.(subject, context) ?? unchecked
  if (checked === true) return noProblem
  if (typeof checked === "object" && !isViolation(checked)) return undefined
  const found = checked === false ? `violates "${property.says}"` : isViolation(checked) ? checked.found : checked
  return { problem: `${nameOf(subject)} ${found}` }
}

/** An expression reads a copy of the whole object, so its text says what it reads. */
const givenTo = ({ expectation }: Property, reads: Reader, object: ApiObject): ApiObject =>
  expectation === undefined ? reads.object(asServed(object)) : asServed(object)

const judged = (
  property: Property,
  reads: Reader,
  { objects }: Moment,
  subject: ApiObject,
  commit: Commit | undefined
): Case | undefined => {
  const watched = commit && { previous: commit.previous && givenTo(property, reads, commit.previous) }
  const context = contextOf(reads.caches(objects, asServed), watched, reads)
  // The text of a violation may name objects, and the simulator confirms it anyway.
  const isViolated = (result: Case | undefined): boolean => result?.problem !== undefined
  return reads.call(() => caseOf(property, givenTo(property, reads, subject), context), "all fields", isViolated)
}

const judgedTogether = (property: Property, reads: Reader, all: ReadonlyArray<ApiObject>): Case | undefined => {
  const { ofSet, while: premise } = declarationOf(property)!
  const subjects = all.filter((subject) => premise!(subject, {}))
  const checked = reads.call(() => ofSet!.check(subjects.map(asServed)), "all fields")
  const isVacuous = subjects.length === 0 && ofSet!.needsObject && (checked === true || !ofSet!.isFromFirstTrue)
  if (checked === undefined || isVacuous) return undefined
  return { problem: checked === true ? undefined : checked }
}

const ofStates = (property: Property, resources: ReadonlyArray<string>, reads: Reader): RuleProperty => {
  const { id, kind, says } = property
  const { ofSet } = declarationOf(property)!
  // Only an `always` or a `sometimes` can be about commits.
  const commit = kind === "always" || kind === "sometimes" ? undefined : { previous: undefined }
  const casesIn = (moment: Moment): ReadonlyArray<Case> => {
    const all = resources.flatMap((resource) => moment.objects[resource as Resource].all() as ReadonlyArray<ApiObject>)
    if (ofSet !== undefined) return [judgedTogether(property, reads, all) ?? []].flat()
    return all.flatMap((subject) => judged(property, reads, moment, subject, commit) ?? [])
  }
  const hasCase = (moment: Moment): boolean => casesIn(moment).length > 0
  const problem = (moment: Moment): string | undefined => casesIn(moment).find((one) => one.problem)?.problem
  if (kind === "always" || kind === "sometimes") {
    return { id, says, kind: ofSet?.isFromFirstTrue === true ? "stays" : "always", applies: hasCase, problem }
  }
  const atEnd = { id, says, kind: "eventually", presumesEnd: true } as const
  // In a loop, one object after another may meet the premise of a `leadsTo`, and none of them for ever.
  return kind === "leadsTo"
    ? { ...atEnd, applies: hasCase, problem: (moment: Moment) => (moment.isQuiescent ? problem(moment) : undefined) }
    : {
        ...atEnd,
        applies: (moment: Moment) => (moment.isQuiescent ? hasCase(moment) : problem(moment) !== undefined),
        problem
      }
}

const ofCommits = (property: Property, each: ReadonlyArray<string>, reads: Reader): CommitProperty => ({
  id: property.id,
  says: property.says,
  kind: "commit",
  judge: ({ after, before }, moment) => {
    const object = (after ?? before)!
    const resource = resourceOf(object)
    const change = before === undefined ? "created" : after === undefined ? "deleted" : "updated"
    if (!each.includes(`${resource}.${change}`) && (after === undefined || !each.includes(resource))) return undefined
    // A commit has an object without its generated name, and a state has it with one.
    const isSame = (other: Stored): boolean => equal(asStored({ ...other }), asStored(object))
    const subject = (after && moment.objects[resource as Resource].all().find(isSame)) ?? (object as ApiObject)
    const { name, uid } = subject.metadata
    const previous = after && before && patched(before as ApiObject, { metadata: { name, uid } })
    return judged(property, reads, moment, subject, { previous })
  }
})

/**
 * The property must lack nothing, by `lackingFor`. A property that reads `previous` is about commits, and not about
 * states. Unless `each` says so, the search learns that when the reader refuses the first such read.
 */
export const searchedProperty = (property: Property, reads: Reader, readsPrevious = false): RuleProperty => {
  const { each: given } = declarationOf(property)!
  const inScope = (name: string): string => name.replace(resourceIn(name), (one) => reads.resourceFor?.(one) ?? one)
  const each = listOf(given).map(inScope)
  const isAboutChanges = readsPrevious || each.some((name) => name !== resourceIn(name))
  return isAboutChanges ? ofCommits(property, each, reads) : ofStates(property, each, reads)
}

/** True for a result of `withoutPath`. */
export const isSometimes = (property: RuleProperty): boolean => "isSometimes" in property

/**
 * The searched form of a `sometimes` reports its first case as a problem, so that the search ends with the path to it.
 * The result only counts its cases, and so can be searched beside other properties.
 */
export const withoutPath = (sometimes: RuleProperty): RuleProperty & { readonly isSometimes: true } => {
  if (sometimes.kind === "commit") {
    return { ...sometimes, isSometimes: true, judge: (commit, moment) => sometimes.judge(commit, moment) && noProblem }
  }
  return { ...(sometimes as StateProperty), isSometimes: true, problem: () => undefined }
}
