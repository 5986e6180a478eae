/** History independence: an object that was edited must end as one that was created with the same spec does. */
import { isCustom } from "#model/kinds/catalogue.ts"
import {
  conditionAt,
  hasUnreadyPod,
  isImmutableIn,
  isProblem,
  isRetainedKind,
  mayHoldCredentials,
  pooledFamilies,
  recordsHistory
} from "#harness/modes/controller/trials/checks/conventions.ts"
import {
  beyond,
  entryOf,
  type Group,
  groupsOf,
  hasOwnProblem,
  isAtRest,
  objectsFor,
  shownValues,
  type Snapshot,
  type Transition
} from "#harness/modes/controller/trials/checks/transition.ts"
import { unreachedIn } from "#harness/modes/controller/trials/checks/unreached-children.ts"
import { type Leaf, leavesOnlyIn } from "#harness/modes/controller/trials/intent.ts"
import type { Violation } from "#harness/modes/controller/trials/reference.ts"
import { differingPaths, type Entry, outsideKind, type State } from "#harness/modes/controller/trials/state.ts"
import { refText } from "#properties/framework/object-ref.ts"

interface Difference {
  readonly entry: Entry
  readonly field?: string
  readonly text: string
  /** True if the difference may be meant. */
  readonly isDoubtful?: boolean
}

/** The values of one field: before the step, after it, and when the objects are created anew. */
interface Values {
  readonly before: ReadonlyArray<string>
  readonly after: ReadonlyArray<string>
  readonly fresh: ReadonlyArray<string>
}

const isStatus = (path: string): boolean => path.startsWith("status.")
const hasHashSuffix = (name: string): boolean => /-(?=[a-z]*\d)[a-z0-9]{6,}$|\*$/.test(name)

class Comparison {
  readonly #transition: Transition
  readonly #fresh: Snapshot
  readonly #earlierFresh: State | undefined
  readonly #groups: Readonly<Record<keyof Values, ReadonlyMap<string, Group>>>
  /** The leaves that the step set. */
  readonly #edited: ReadonlyArray<Leaf>
  /** The objects that only the edit created, such as revisions. */
  readonly #novel: ReadonlyArray<Entry>

  constructor(transition: Transition, fresh: Snapshot, earlierFresh: State | undefined) {
    const { after, before, earlier, intent, touched, unstable } = transition
    this.#transition = transition
    this.#fresh = fresh
    this.#earlierFresh = earlierFresh
    const written = new Set([...after.state, ...fresh.state].filter((entry) => entry.isWritten).map(({ key }) => key))
    // A child that has outlived a finalizer which Plimsoll removed is marked by its uid. Its key is left out on both
    // sides. The uid itself says nothing about `fresh`, which may hold an earlier child that is gone by now.
    const survivors = new Set(after.state.filter(({ uid }) => unstable.has(uid)).map(({ key }) => key))
    const isCompared = ({ family, isCreated, key, ref }: Entry): boolean => {
      if (ref.kind === "Job" || survivors.has(key) || unstable.has(key) || unstable.has(family)) return false
      return isCreated || (intent.has(refText(ref)) && written.has(key))
    }
    const grouped = ({ state }: Snapshot): ReadonlyMap<string, Group> => groupsOf(state.filter(isCompared))
    const groups = (this.#groups = { before: grouped(before), after: grouped(after), fresh: grouped(fresh) })
    this.#edited = touched.flatMap((subject) => leavesOnlyIn(intent.get(subject), earlier.get(subject)))
    this.#novel = [...groups.after]
      .filter(([key]) => !groups.before.has(key) && !groups.fresh.has(key))
      .map(([, { entry }]) => entry)
  }

  /** False if a webhook or the controller has given an object another spec, or the controller could not go on. */
  get isComparable(): boolean {
    const { after, intent, touched, unstable } = this.#transition
    if (touched.some((subject) => isAtRest(this.#transition, subject))) return false
    return [...intent.keys()].every((subject) => {
      const own = entryOf(after.state, subject)
      const fresh = entryOf(this.#fresh.state, subject)
      if (own === undefined || fresh === undefined) return own === fresh
      const differs = (path: string): boolean =>
        !/^(metadata|status)\./.test(path) && !unstable.has(`${own.key} ${path}`)
      return !isCustom(own.resource) || !differingPaths(own.fields, fresh.fields).some(differs)
    })
  }

  /** True if the controller says in a status that it does not make this edit. */
  get isRefused(): boolean {
    const { after, before, touched } = this.#transition
    const reports = (snapshot: Snapshot): boolean => touched.some((subject) => hasOwnProblem(snapshot, subject))
    return reports(after) && !reports(before) && !reports(this.#fresh)
  }

  /** True if the new spec is a bad one, with which a controller does as little as it likes. */
  get isBadSpec(): boolean {
    const { before, touched } = this.#transition
    const fresh = this.#fresh
    if (fresh.isFailing || touched.some((subject) => hasOwnProblem(fresh, subject))) return true
    // A controller that is cut off logs errors with any spec. Those that only the new spec causes still count.
    if (fresh.hasOwnErrors === true && before.hasOwnErrors !== true) return true
    if (fresh.isCutOff && this.#createsNothing) return true
    // A controller may wait silently for an object that a string names.
    return this.#edited.some(({ value }) => typeof value === "string") && this.#createsNothing
  }

  /** True if the touched objects had children, and get none when they are created with the new spec. */
  get #createsNothing(): boolean {
    const hasChildren = (key: keyof Values): boolean => [...this.#groups[key].values()].some(this.#isOfTouched)
    return hasChildren("before") && !hasChildren("fresh")
  }

  get differences(): ReadonlyArray<Difference> {
    const { after, fresh } = this.#groups
    const versioned = new Set(this.#novel.map(({ family }) => family))
    const pooled = pooledFamilies(this.#transition.after.state, this.#fresh.state)
    const isUnreached = unreachedIn(this.#transition.before.state, this.#transition.after)
    const ofChildren = [...new Set([...fresh.keys(), ...after.keys()])].flatMap((key) => {
      const own = after.get(key)
      const wanted = fresh.get(key)
      const { entry } = (own ?? wanted)!
      if (versioned.has(entry.family) || pooled.has(entry.family) || isUnreached(key)) return []
      if (own?.count === wanted?.count) return this.#ofFields(own!, wanted!)
      if (this.isBadSpec) return []
      if ((own?.count ?? 0) > (wanted?.count ?? 0)) return this.#leftover(entry)
      return [{ entry, text: "is missing, but exists" }]
    })
    return [...ofChildren, ...this.#leftClaims]
  }

  /** Claims are meant to stay, unless the controller shows that they are not, by deleting others. */
  get #leftClaims(): ReadonlyArray<Difference> {
    const { after, prunesClaims } = this.#transition
    if (prunesClaims === undefined || this.isBadSpec) return []
    const hasClaim = (state: State | undefined, key: string): boolean =>
      state?.some((entry) => entry.key === key) === true
    return after.state
      .filter(({ key, ref }) => ref.kind === "PersistentVolumeClaim" && !hasClaim(this.#fresh.state, key))
      .filter(({ key }) => prunesClaims === "now" || hasClaim(this.#earlierFresh, key))
      .map((entry) => ({
        entry,
        text: "remains although the controller deletes other claims, and does not exist",
        isDoubtful: prunesClaims === "earlier"
      }))
  }

  readonly #isOfTouched = ({ entry }: Group): boolean =>
    entry.isCreated && this.#transition.touched.includes(this.#transition.ownerOf(entry) ?? "")

  #leftover(entry: Entry): ReadonlyArray<Difference> {
    const { after, before, ownerOf } = this.#transition
    if (isRetainedKind(entry.ref.kind)) return []
    // A controller may stop silently at a spec that lacks something, and keep what it made for the last good one.
    const mayBeIncomplete = this.#edited.length === 0 && this.#createsNothing
    const isDoubtful =
      mayBeIncomplete ||
      ownerOf(entry) === undefined ||
      (hasHashSuffix(entry.ref.name) && !["Pod", outsideKind].includes(entry.ref.kind)) ||
      mayHoldCredentials(entry, [before.state, after.state])
    const text = this.#groups.fresh.has(entry.key) ? "exists more often than" : "remains, but does not exist"
    return [{ entry, text, isDoubtful }]
  }

  #ofFields(own: Group, wanted: Group): ReadonlyArray<Difference> {
    const { entry } = own
    const previous = this.#groups.before.get(entry.key)
    return [...new Set([...wanted.values.keys(), ...own.values.keys()])].flatMap((field) => {
      const [before = [], after = [], fresh = []] = [previous, own, wanted].map((group) => group?.values.get(field))
      const extra = beyond(after, fresh)
      const lacking = beyond(fresh, after)
      if (extra.length + lacking.length === 0 || this.#transition.unstable.has(`${entry.key} ${field}`)) return []
      const values = { before, after, fresh }
      if (!(isStatus(field) ? this.#isWrongStatus(entry, field, values) : this.#isWrong(entry, field, values)))
        return []
      const isPart = after.length > extra.length
      const found = isPart && extra.length === 0 ? "has fewer items" : `is ${shownValues(entry, extra, lacking[0])}`
      const expected = isPart && lacking.length === 0 ? "lacks that" : `is ${shownValues(entry, lacking, extra[0])}`
      const isHidden = entry.ref.kind === "Secret" && extra.length > 0 && lacking.length > 0
      const text = isHidden ? `${field} has another value than it has` : `${field} ${found}, but ${expected}`
      // Other tools add labels and annotations too, so many controllers merge those of a child and remove none.
      const isKeptMetadata =
        entry.isCreated && fresh.length === 0 && /(^|\.)metadata\.(labels|annotations)\./.test(field)
      return [{ entry, field, text, isDoubtful: isKeptMetadata || isImmutableIn(entry.ref.kind, field) }]
    })
  }

  /** A status is wrong only if it still describes the earlier spec. */
  #isWrongStatus(entry: Entry, field: string, { after, before, fresh }: Values): boolean {
    const pods = [this.#transition.after, this.#fresh].some(({ state }) => hasUnreadyPod(state))
    if (entry.isCreated || pods || this.isBadSpec || this.#fresh.isCutOff || after.join() !== before.join())
      return false
    if (after.some((value) => isProblem(field, value))) return true
    if (recordsHistory(field) || (conditionAt(field) !== undefined && (after.length === 0 || fresh.length === 0))) {
      return false
    }
    const earlier = this.#earlierFresh?.find(({ key }) => key === entry.key)
    return earlier !== undefined && (earlier.values.get(field) ?? []).join() === after.join()
  }

  #isWrong(entry: Entry, field: string, { after, before, fresh }: Values): boolean {
    const isOfUser = !entry.isCreated && isCustom(entry.resource)
    if (isOfUser || field === "metadata.finalizers[]") return false
    // With a bad spec, a controller may keep what it had made for the last good one.
    if (this.isBadSpec && after.join() === before.join()) return false
    const novel = beyond(beyond(after, fresh), before)
    const isMetadata = /(^|\.)metadata\.(labels|annotations)\./.test(field)
    if (novel.length > 0 && (isMetadata || entry.ref.kind === "Secret" || recordsHistory(field))) return false
    if (novel.some((value) => this.#novel.some(({ ref }) => value.includes(ref.name)))) return false
    if (isMetadata && fresh.length === 0 && recordsHistory(field)) return false
    // A controller leaves the count to an autoscaler or to the user if the spec gives none.
    if (field === "spec.replicas") return this.#edited.some(({ value }) => typeof value === "number")
    // The API server chose this default by the first image.
    if (field.endsWith(".imagePullPolicy")) return this.#edited.some(({ path }) => /pullPolicy/i.test(path))
    return true
  }
}

/**
 * `fresh` is the state after the objects of the intent were created, and `earlierFresh` that for the earlier intent.
 * Returns undefined if the two cannot be compared.
 */
export const historyViolations = (
  transition: Transition,
  fresh: Snapshot,
  earlierFresh: State | undefined
): ReadonlyArray<Violation> | undefined => {
  const comparison = new Comparison(transition, fresh, earlierFresh)
  if (!comparison.isComparable || comparison.isRefused) return undefined
  const { ownerOf, touched } = transition
  const isRecovery = correctsSpec(transition) && !comparison.isBadSpec
  const differences = comparison.differences.toSorted((a, b) => Number(b.entry.isCreated) - Number(a.entry.isCreated))
  return differences.map(({ entry, field, isDoubtful, text }) => {
    const id = isRecovery ? "operator.corrected-spec-recovers" : "operator.history-independent"
    return {
      id: isDoubtful === true ? "operator.nothing-retained" : id,
      objects: objectsFor(entry, [ownerOf(entry), ...touched]),
      message: `${refText(entry.ref)} ${text} when the same objects are created anew`,
      ...(field !== undefined && { field })
    }
  })
}

/** True if the spec before the step was a bad one. */
export const correctsSpec = ({ before, intent }: Transition): boolean =>
  before.isFailing || [...intent.keys()].some((subject) => hasOwnProblem(before, subject))
