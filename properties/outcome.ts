/**
 * Each case of a suite has the outcome that it states. These properties read no rule of the specification, so a gap in
 * the rules cannot make a case pass. Only a known defect exempts a claim.
 */
import { replaceable } from "#model/events/replaceable.ts"
import {
  type Always,
  always,
  type Eventually,
  eventually,
  type Property,
  type Traits,
  type Violation
} from "#properties/framework/property.ts"
import { OutcomeClaims, type UnmetClaim } from "#properties/outcome/claims.ts"
import { canOccur } from "#properties/framework/property/known-defect.ts"
import { knownDefects } from "#properties/known-defects.ts"

const violationOf = ({ expected, found, id }: UnmetClaim): Violation => ({
  expected,
  found,
  objects: [{ kind: "Namespace", name: id }]
})

const endStateMonitor: Eventually["make"] = (history, _giveUp, countExemption) => {
  const claims = new OutcomeClaims()
  return {
    line: (line) => claims.onEvent(line),
    holds: () => {
      const unmet = claims.unmetAtEnd()
      for (const claim of unmet) {
        if (claims.aborted.has(claim.id)) continue
        const race = knownDefects.find((defect) => canOccur(defect, history) && defect.occursIn?.(claim.id, history))
        const name = claim.knownDefect ?? race?.name
        if (name === undefined) return violationOf(claim)
        countExemption?.({ name })
      }
      return claims.cases - new Set(unmet.map(({ id }) => id)).size
    }
  }
}

const timelineMonitor: Always["make"] = (_history, _giveUp, countExemption) => {
  const claims = new OutcomeClaims()
  return (line) => {
    claims.onEvent(line)
    // A monitor reports one violation for each event, so the others wait for the next events.
    while (claims.violated.length > 0) {
      const claim = claims.violated.shift()!
      if (claims.aborted.has(claim.id)) continue
      if (claim.knownDefect === undefined) return violationOf(claim)
      countExemption?.({ name: claim.knownDefect })
    }
    const { event } = line
    if (event.type !== "operation.invoked" || event.operation.type !== "api.session") return undefined
    return event.operation.outcome?.timeline.length
  }
}

const traits: Traits = { alsoAbout: replaceable }

export const outcomeProperties: ReadonlyArray<Property> = [
  eventually(
    "case.end-state-reached",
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
