/** The changes of one case's objects, and the claims of its outcome that they leave unmet. */
import type { Line } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import { belongsTo } from "#harness/modes/component/whole-cluster/names.ts"
import type { Case } from "#properties/cases/case.ts"
import { outcomeOf } from "#harness/suite/input.ts"
import { OutcomeClaims, type UnmetClaim } from "#properties/outcome/claims.ts"

export interface Change {
  /** When it was observed. */
  readonly at_ms: number
  readonly resource: string
  readonly object: ApiObject
  readonly isDeleted: boolean
}

export interface Unmet {
  /** The claims of the timeline that have failed for good. */
  readonly violated: ReadonlyArray<UnmetClaim>
  /** The claims that may still come true. */
  readonly awaited: ReadonlyArray<UnmetClaim>
}

const revisionOf = ({ object }: Change): number => Number(object.metadata.resourceVersion) || 0

/**
 * Each resource has a watch of its own, so changes arrive out of order. A change was committed before any change with a
 * higher revision arrived, so it gets the earliest such time. Events may be stored apart, and keep their times.
 */
const inCommitOrder = (changes: ReadonlyArray<Change>): ReadonlyArray<Change> => {
  const events = changes.filter(({ resource }) => resource === "events")
  const others = changes.filter(({ resource }) => resource !== "events")
  let at_ms = Infinity
  const newestFirst = others
    .toSorted((a, b) => revisionOf(a) - revisionOf(b))
    .toReversed()
    .map((change) => {
      at_ms = Math.min(at_ms, change.at_ms)
      return { ...change, at_ms }
    })
  return [...newestFirst.toReversed(), ...events].toSorted((a, b) => a.at_ms - b.at_ms)
}

export class CaseLog {
  readonly #case: Case
  readonly #release: string | undefined
  readonly #changes: Array<Change> = []

  constructor(one: Case, release: string | undefined) {
    this.#case = one
    this.#release = release
  }

  get changes(): ReadonlyArray<Change> {
    return this.#changes
  }

  /** The last state of each object that exists. */
  get present(): ReadonlyArray<Change> {
    const latest = new Map(this.#changes.map((change) => [change.object.metadata.uid, change]))
    return [...latest.values()].filter(({ isDeleted }) => !isDeleted)
  }

  /** Ignores the change of another case's object. */
  add(change: Change): void {
    if (belongsTo(this.#case.id, change.object)) this.#changes.push(change)
  }

  /** `change_ms` is when the case made its change. Both times are on the clock of the changes. */
  unmetAt(now_ms: number, change_ms: number): Unmet {
    const claims = new OutcomeClaims()
    const pass = (at_ms: number, event: object): void => claims.onEvent({ at_ms, actor: "etcd", event } as Line)
    const outcome = { ...outcomeOf(this.#case), change_ms }
    pass(0, { type: "run.started", release: this.#release })
    pass(0, { type: "operation.invoked", operation: { type: "api.session", topic: this.#case.id, outcome } })
    for (const { at_ms, isDeleted, object, resource } of inCommitOrder(this.#changes)) {
      if (at_ms <= now_ms) pass(at_ms, { type: isDeleted ? "object.deleted" : "object.updated", resource, object })
    }
    claims.advanceTo(now_ms)
    return { violated: claims.violated, awaited: claims.unmetAtEnd() }
  }
}
