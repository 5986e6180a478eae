/** The parts of a controller's report about what became of the samples. */
import { isCustom } from "#model/kinds/catalogue.ts"
import { valuesAt } from "#harness/manifests/application/objects.ts"
import type { Campaign } from "#harness/modes/controller/trials.ts"
import type { Baseline } from "#harness/modes/controller/trials/baseline.ts"
import { countsFailures, isProblem, reportsProblem } from "#harness/modes/controller/trials/checks/conventions.ts"
import { entryOf, findOwner } from "#harness/modes/controller/trials/checks/transition.ts"
import { intentOf } from "#harness/modes/controller/trials/intent.ts"
import { linesAbout, shortened } from "#harness/modes/controller/trials/log.ts"
import { isCustomObject } from "#harness/modes/controller/trials/samples.ts"
import type { VersionChange, VersionChanges } from "#harness/modes/controller/trials/version-changes.ts"
import { plural } from "#harness/counts.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { listed } from "#harness/report/report.ts"
import { limited } from "#harness/report/summary.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import { knownSecrets } from "#harness/secrets/known-secrets.ts"
import { namedRequest } from "#harness/modes/controller/trials/request-name.ts"
import type { Fact } from "#traces/page-data/campaign.ts"
import type { ResourceAction } from "#model/objects/rbac.ts"
import { isHeartbeat } from "#harness/modes/controller/trials/state.ts"

export interface SampleOutcome {
  /** "Database default/orders". */
  readonly object: string
  /** Its phase and its conditions, as "phase Running, Ready=True". */
  readonly status: string
  readonly children: number
  /** True if its status reports a problem, or it has no children and the controller logs errors. */
  readonly hasFailed: boolean
  /** What keeps it from working, from its status or from the log. */
  readonly error: string | undefined
}

const rows_max = 6
const error_max = 240

const statusText = (stored: object | undefined): string => {
  const summaries = ["phase", "state", "status"].flatMap((key) => {
    const value = fieldOf(stored, `status.${key}`)
    return typeof value === "string" ? [`${key} ${value}`] : []
  })
  const conditions = valuesAt(stored, "status.conditions").map(
    ({ value }) => `${String(fieldOf(value, "type"))}=${String(fieldOf(value, "status"))}`
  )
  const parts = [...summaries, ...conditions]
  if (parts.length > 0) return parts.join(", ")
  const status = fieldOf(stored, "status")
  return status === undefined ? "no status" : shortened(JSON.stringify(status), error_max / 2)
}

const errorInStatus = (stored: object | undefined): string | undefined => {
  const isWrong = (condition: unknown): boolean =>
    isProblem(`status.conditions.${String(fieldOf(condition, "type"))}`, String(fieldOf(condition, "status")))
  const conditions = valuesAt(stored, "status.conditions")
    .map(({ value }) => value)
    .filter(isWrong)
  const own = Object.entries(fieldOf(stored, "status") ?? {}).filter(
    ([key]) => /error|failure|^message$|^reason$/i.test(key) && !countsFailures(`status.${key}`)
  )
  const texts = [
    ...conditions.flatMap((condition) => [fieldOf(condition, "message"), fieldOf(condition, "reason")]),
    ...own.map(([, value]) => value)
  ]
  const text = texts.find((value) => Boolean(value) && JSON.stringify(value) !== "{}")
  return typeof text === "object" ? JSON.stringify(text) : (text as string | undefined)?.toString()
}

/** As the samples were when the first trial had created them. */
export const sampleOutcomes = ({ created, samples, sought }: Baseline): ReadonlyArray<SampleOutcome> => {
  if (created === undefined) return []
  const { errors, state, stored } = created
  const intent = intentOf(samples)
  const owners = state.filter(({ isCreated }) => isCreated).map((entry) => findOwner(entry, intent, [...intent.keys()]))
  const own = samples.filter((sample) => isCustomObject(sample) && !sought.includes(sample))
  return own.map((sample) => {
    const object = subjectOf(sample)
    const current = stored.find((candidate) => subjectOf(candidate) === object)
    const children = owners.filter((owner) => owner === object || (owner === undefined && own.length === 1)).length
    const { kind, metadata } = sample
    const hasNamesake = own.some((other) => other.kind !== kind && other.metadata.name === metadata.name)
    const logged = (own.length === 1 ? errors : linesAbout(errors, { kind, name: metadata.name }, hasNamesake)).at(-1)
    const isReported = reportsProblem(entryOf(state, object))
    const error = (isReported ? errorInStatus(current) : undefined) ?? logged
    return {
      object,
      status: knownSecrets.mask(statusText(current)),
      children,
      hasFailed: isReported || (children === 0 && logged !== undefined),
      error: error && shortened(knownSecrets.mask(error), error_max)
    }
  })
}

export const sampleFacts = (outcomes: ReadonlyArray<SampleOutcome>, isVerbose: boolean): ReadonlyArray<Fact> => {
  const rows = outcomes
    .toSorted((a, b) => Number(b.hasFailed) - Number(a.hasFailed))
    .map(({ children, error, object, status }) => {
      const row = `${object}: ${status}; ${plural(children, "child", "children")}`
      return error === undefined ? row : `${row}\n  ${error}`
    })
  return listed("Samples", limited(rows, rows_max, isVerbose))
}

/** True if the controller has written, but nothing beside the user's own objects. */
export const wroteOnlyStatus = ({ baseline, exploration, tally }: Campaign): boolean => {
  const given = baseline.created?.state.filter(({ isCreated, resource }) => !isCreated && isCustom(resource)) ?? []
  const isOfSample = ({ group, resource, verb }: ResourceAction): boolean =>
    verb !== "create" && given.some((entry) => entry.resource === `${resource}.${group}`)
  const isOwnWrite = (action: ResourceAction): boolean =>
    ["get", "list", "watch"].includes(action.verb) || isHeartbeat(action.resource) || isOfSample(action)
  const hasOutput = [...tally.calls].some((call) => !["GET", "HEAD"].includes(namedRequest(call).verb))
  return exploration?.hasActed === true && !hasOutput && [...tally.actions.values()].every(isOwnWrite)
}

const changeText = ({ field, isOfSamples, newer, object, older }: VersionChange): string =>
  knownSecrets.mask(
    `${object}${field === undefined ? "" : ` ${field}`}: ${older} → ${newer}${isOfSamples ? "" : " (with an edit)"}`
  )

export const versionFacts = (found: VersionChanges | undefined, isVerbose: boolean): ReadonlyArray<Fact> => {
  if (found === undefined) return []
  const { changes, compared } = found
  if (compared === 0) return [["Versions", "not compared: a version did not finish creating the samples' children"]]
  const summary = `${plural(changes.length, "difference")} between their children, for ${plural(compared, "spec")}`
  return [["Versions", summary, ...limited(changes.map(changeText), 2 * rows_max, isVerbose)]]
}
