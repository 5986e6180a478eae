/**
 * Each case of a suite has the outcome that it states. These properties read no rule of the specification, so a gap in
 * the rules cannot make a case pass. Only a known defect whose cause the run shows exempts a claim.
 */
import { replaceable } from "#model/events/replaceable.ts"
import type { ApiObject } from "#model/kinds.ts"
import {
  type Always,
  always,
  type Eventually,
  eventually,
  type Property,
  type Traits,
  type Violation
} from "#properties/framework/property.ts"
import type { History } from "#properties/framework/history.ts"
import { resourcesIn } from "#properties/framework/history/store.ts"
import { refOf } from "#properties/framework/object-ref.ts"
import { endOfCase } from "#properties/framework/property/known-defect.ts"
import { knownDefects } from "#properties/known-defects.ts"
import { OutcomeClaims, type UnmetClaim } from "#properties/outcome/claims.ts"

const violationOf = ({ differing, expected, found, id }: UnmetClaim, uid?: string): Violation => ({
  expected,
  found,
  differing,
  objects: [{ kind: "Namespace", name: id, ...(uid !== undefined && { uid }) }]
})

/**
 * Returns the defect that the claim names, if the history shows its cause for an object of the case or of the cluster.
 * A defect without a `cause` only delays work, which the component's rules check, or has the case itself as its cause.
 */
const shownDefect = ({ id, knownDefect }: UnmetClaim, history: History): string | undefined => {
  const defect = knownDefects.find(({ name }) => name === knownDefect)
  if (defect?.cause === undefined) return defect?.name
  const { cause } = defect
  const objects = resourcesIn(history.now)
    .flatMap((resource) => history.now[resource].all() as ReadonlyArray<ApiObject>)
    .filter(({ metadata: { name, namespace = id } }) => namespace.startsWith(id) || name.startsWith(id))
  return objects.some((object) => cause({ id: endOfCase, objects: [refOf(object)] }, history)) ? defect.name : undefined
}

const claimsIn = (history: History): OutcomeClaims => {
  for (const part of knownDefects.flatMap(({ uses = [] }) => uses)) history.part(part)
  return new OutcomeClaims()
}

const endStateMonitor: Eventually["make"] = (history, _giveUp, countExemption) => {
  const claims = claimsIn(history)
  return {
    line: (line) => claims.onEvent(line),
    holds: () => {
      const unmet = claims.unmetAtEnd()
      for (const claim of unmet) {
        if (claims.aborted.has(claim.id)) continue
        const { namespaces } = history.now
        const [latest] = namespaces.history(claim.id)
        const namespace = latest?.object
        // The namespace is not listed once a known defect has exempted its case.
        if (namespace !== undefined && !namespaces.all().includes(namespace)) continue
        const name = shownDefect(claim, history)
        if (name === undefined) return violationOf(claim, namespace?.metadata.uid)
        countExemption?.({ name }, [{ kind: "Namespace", name: claim.id }])
      }
      return claims.cases - new Set(unmet.map(({ id }) => id)).size
    }
  }
}

const timelineMonitor: Always["make"] = (history, _giveUp, countExemption) => {
  const claims = claimsIn(history)
  return (line) => {
    claims.onEvent(line)
    // A monitor reports one violation for each event, so the others wait for the next events.
    while (claims.violated.length > 0) {
      const claim = claims.violated.shift()!
      if (claims.aborted.has(claim.id)) continue
      const name = shownDefect(claim, history)
      if (name === undefined) return violationOf(claim)
      countExemption?.({ name }, [{ kind: "Namespace", name: claim.id }])
    }
    const { event } = line
    if (event.type !== "operation.invoked" || event.operation.type !== "api.session") return undefined
    return event.operation.outcome?.timeline.length
  }
}

const traits: Traits = { alsoAbout: replaceable }

export const outcomeProperties: ReadonlyArray<Property> = [
  eventually(
    endOfCase,
    "each case of the suite ends in the state that it names",
    [],
    endStateMonitor,
    OutcomeClaims.hears,
    traits
  ),
  always(
    "case.timeline-followed",
    "in each case of the suite, what must and must not happen by a time is as the case states",
    [],
    timelineMonitor,
    OutcomeClaims.hears,
    traits
  )
]
