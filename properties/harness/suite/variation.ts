/**
 * Varies cases for a campaign. A field gets an extreme value, two cases are joined, steps race, an object is created
 * again, the component restarts or its writes are delayed, and objects take other forms that mean the same.
 */
import { Struct } from "effect"
import * as fc from "fast-check"
import type { Operation } from "#model/events/operations.ts"
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { phasesOf } from "#harness/generate.ts"
import type { Random } from "#harness/generate/directed/random.ts"
import type { Tried } from "#harness/generate/directed/tried.ts"
import { inForms, someForms } from "#harness/generate/equivalent-forms.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import type { Steps } from "#harness/generate/sessions/steps.ts"
import type { Case } from "#properties/cases/case.ts"
import { type Extreme, extremeKinds, extremesIn, withExtreme } from "#harness/suite/extremes.ts"
import { withOvertakenWrite, withRecreation, withRestart } from "#harness/suite/histories.ts"
import { inputOf, withoutOutcomes } from "#harness/suite/input.ts"
import { joined } from "#harness/suite/joins.ts"
import { sharingGroups } from "#harness/suite/sharing.ts"
import { isLarge } from "#harness/suite/size.ts"

type Cases = ReadonlyArray<Case>

/** ASSUMED: more cases make a run slow to shrink. */
const cases_max = 16
/** ASSUMED: a group of more cases has hardly more features, and gets no more runs. */
const weight_max = 100
/** ASSUMED: the share of pauses that end while the cluster is still reacting. */
const racingShare = 0.5
/** ASSUMED: the shares of the cases that are joined with another, and that get an extreme value. */
const joinedShare = 0.5
const extremeShare = 0.6
/** ASSUMED: the share of the cases in which an object is deleted, and of the runs in which the component restarts. */
const recreationShare = 0.5
const restartShare = 0.3
/** ASSUMED: the share of the other runs in which the changes overtake writes of the component. */
const overtakenShare = 0.4
/** ASSUMED: validation refuses about half of the extremes. */
const attempts_max = 8

/** An object in a case that can get an extreme. */
interface Site {
  readonly one: Case
  readonly step: SessionStep
  readonly extreme: Extreme
}

const keyOf = ({ extreme: { kind, path, presence }, one, step }: Site): string =>
  `extreme ${one.component} ${step.request.resource} ${path.join(".")} ${kind} ${presence}`

const knownSites = new WeakMap<Cases, ReadonlyArray<ReadonlyArray<Site>>>()

/** The sites of the cases. Those of one field and extreme are together. */
const sitesIn = (cases: Cases): ReadonlyArray<ReadonlyArray<Site>> => {
  if (!knownSites.has(cases)) {
    const sites = cases.flatMap((one) =>
      [...one.given, ...(one.when ?? [])].flatMap((step) => extremesIn(step).map((extreme) => ({ one, step, extreme })))
    )
    knownSites.set(cases, [...Map.groupBy(sites, keyOf).values()])
  }
  return knownSites.get(cases)!
}

/**
 * The field is chosen before the case, and the least tried field comes first. Otherwise nearly all variations would
 * concern the fields that every pod has.
 */
const caseWithExtreme = (cases: Cases, random: Random, tried: Tried): Case | undefined => {
  const kind = random.pick(extremeKinds)
  const ofKind = sitesIn(cases).filter(([site]) => site!.extreme.kind === kind)
  for (let attempt = 0; attempt < attempts_max && ofKind.length > 0; attempt++) {
    const counts = ofKind.map(([site]) => tried.count(keyOf(site!)))
    const least = Math.min(...counts)
    const leastTried = ofKind.filter((_, index) => counts[index] === least)
    const site = random.sample(fc.constantFrom(...leastTried).chain((sites) => fc.constantFrom(...sites)))
    tried.add(keyOf(site))
    const changed = withExtreme(site.step, site.extreme)
    if (changed === undefined) continue
    const { given, when } = site.one
    const withChange = (steps: Steps): Steps => steps.map((step) => (step === site.step ? changed : step))
    return { ...site.one, given: withChange(given), ...(when && { when: withChange(when) }) }
  }
  return undefined
}

const variedCase = (cases: Cases, random: Random, tried: Tried): Case => {
  const one = (random.chance(extremeShare) ? caseWithExtreme(cases, random, tried) : undefined) ?? random.pick(cases)
  const partners = cases.filter((other) => other.id !== one.id)
  if (partners.length === 0 || !random.chance(joinedShare)) return one
  return joined(one, random.sample(fc.constantFrom(...partners)))
}

/** The API server treats this user like a client outside the simulator. */
const administrator = { name: "system:admin", groups: ["system:masters"] }

/**
 * Some cases write a status in the place of a component. After a variation, such a write may be one that the component
 * could not make. As a foreign write, it releases its object from the properties of that component.
 */
const asForeignWrite = (step: SessionStep): SessionStep =>
  "subresource" in step.request && step.request.subresource === "status"
    ? { ...step, request: { ...step.request, ...{ user: administrator } } }
    : step

const varied = (operation: Operation, random: Random): Operation => {
  if (operation.type !== "api.session") return operation
  const inOtherForms = inForms(operation.steps.map(asForeignWrite), someForms(random))
  const steps = inOtherForms.map((step) => {
    const { after_ms } = step
    if (after_ms === undefined || after_ms <= 1 || !random.chance(racingShare)) return step
    return { ...step, after_ms: random.logUniform(1, after_ms) }
  })
  const history = random.chance(recreationShare) ? withRecreation(steps, random) : steps
  return { ...Struct.omit(operation, ["isStrict"]), steps: history }
}

/** The cases of a group concern one component, and can share a cluster. */
export const variationGroups = (cases: Cases): ReadonlyArray<Cases> => {
  const small = cases.filter((one) => !isLarge(one))
  return [...Map.groupBy(small, ({ component }) => component).values()].flatMap((own) => sharingGroups(own, "virtual"))
}

const withFaults = (cases: Cases, random: Random): Cases => {
  if (random.chance(restartShare)) return cases.with(0, withRestart(cases[0]!, random))
  if (random.chance(overtakenShare)) return cases.map((one, index) => withOvertakenWrite(one, index === 0, random))
  return cases
}

/** An ordinary run with some cases of one group. */
export const variedInput = (groups: ReadonlyArray<Cases>, random: Random, tried: Tried): RunInput => {
  const cases = random.weighted(groups, ({ length }) => Math.min(length, weight_max))
  const drawn = Array.from({ length: Math.min(cases_max, cases.length) }, () => variedCase(cases, random, tried))
  // The id of a case is the name of its namespace, so a run has each case once.
  const chosen = [...new Map(drawn.map((one) => [one.id, one])).values()]
  const input = withoutOutcomes(inputOf(withFaults(chosen, random), random.id()))
  const operations = input.operations.map((operation) => varied(operation, random))
  return { ...input, operations, ...phasesOf(input.topology), endsEarly: true }
}
