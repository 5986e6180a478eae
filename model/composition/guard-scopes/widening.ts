/**
 * Lets the guards alone decide what a component writes. An ordinary mover takes only the work that is due, and computes
 * its candidates with the rules' own functions, so it never tries what a missing condition would allow.
 */
import type { Judgement, Mover, Observed, Steps, Sync } from "#model/composition/mover.ts"
import type { Request } from "#model/composition/requests.ts"
import type { DecisionProperty } from "#model/composition/scope.ts"
import { type AnyWrite, type Specification, unmetBy } from "#model/specification.ts"

/** The writes of one component that are close to its candidates. Most of them are wrong. */
export interface Neighbours<View = never, Write extends AnyWrite = AnyWrite> {
  readonly specification: Specification<View, Write>
  /** Writes of the same kinds for other objects, such as the deletion of any pod. */
  inView?(view: View): Iterable<Write>
  /** Copies of a candidate with one field changed. */
  ofWrite?(write: Write): Iterable<Write>
}

/** A guarantee about each request of a widened mover. It is checked against the objects that the mover has observed. */
export interface WriteGuarantee extends DecisionProperty {
  readonly covers: (request: Request) => boolean
  readonly problemOf: (request: Request, objects: Observed) => string | undefined
}

type AnySteps = Steps<never, AnyWrite>

/** `moverOf` keeps the fields of its argument. A mover that was written by hand has no rules. */
export const stepsOf = (mover: Mover): AnySteps | undefined =>
  "specification" in mover ? (mover as unknown as AnySteps) : undefined

/** Each single write that the guards allow, whether or not it is due or preferred. */
function* allowedSyncs(steps: AnySteps, neighbours: Neighbours, view: never): Generator<Sync> {
  const candidates = [...steps.candidates(view, [])]
  const changed = candidates.flatMap((write) => [...(neighbours.ofWrite?.(write) ?? [])])
  for (const write of [...candidates, ...changed, ...(neighbours.inView?.(view) ?? [])]) {
    if (unmetBy(steps.specification.chart, view, write).length > 0) continue
    const requests = steps.requests(view, write)
    if (requests.length > 0) yield { requests, judgements: steps.judgements?.(view, write) ?? [] }
  }
}

const judged = (sync: Sync, guarantees: ReadonlyArray<WriteGuarantee>, objects: Observed): Sync => {
  const added = guarantees.flatMap(({ covers, id, problemOf }) =>
    sync.requests.filter(covers).map((request): Judgement => ({ property: id, problem: problemOf(request, objects) }))
  )
  return { ...sync, judgements: [...(sync.judgements ?? []), ...added] }
}

/** The widened mover does not read which work is due. Only a scope with the ordinary mover tests that. */
export const widened = (mover: Mover, neighbours: Neighbours, guarantees: ReadonlyArray<WriteGuarantee>): Mover => {
  const steps = stepsOf(mover)!
  return {
    ...mover,
    syncs: (objects, subject) => {
      const view = steps.view(objects, subject)
      if (view === undefined) return []
      return Array.from(allowedSyncs(steps, neighbours, view), (sync) => judged(sync, guarantees, objects))
    },
    without: (condition) => widened(mover.without!(condition), neighbours, guarantees)
  }
}
