/** Measures which planted bugs would be detected in an external process, which has no journal. */
import { byComponent, properties } from "#properties/kubernetes/all.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { type Broken, type Options, run } from "#harness/run.ts"
import type { Bug } from "#harness/bugs/bug.ts"
import type { Component } from "#properties/framework/history/clients.ts"
import { type Profile, profiles } from "#properties/framework/property/traits.ts"

/** The override points that belong to neither the scheduler nor the controller manager. */
const otherParts: ReadonlySet<string> = new Set<keyof Bug["parts"]>([
  "hardware",
  "etcd",
  "apiServer",
  "storage",
  "kubelet",
  "containerRuntime",
  "kubeProxy",
  "cloud"
])

/** Undefined if the bug is in a component that no external process can replace. */
export const componentOf = ({ parts }: Pick<Bug, "parts">): Component | undefined => {
  if (Object.keys(parts).some((name) => otherParts.has(name))) return undefined
  return parts.scheduler === undefined ? "controller-manager" : "scheduler"
}

/** These follow the process that relays the requests of an external client. A hidden component has no such relay. */
const ofRelay = [
  ...byComponent.client!.map(({ id }) => id),
  "cluster.inactive-process-silent",
  "cluster.no-pending-requests"
]
/** A run with an external process has no core phase. */
const omitted = [...ofRelay, "cluster.core-available"]

/** The checks of `check --without`, for a simulated component. They omit the charts. */
export const outsideChecks = (hides: Component, chosen: ReadonlyArray<Profile> = []): Options => ({
  properties: properties.filter(({ id }) => !omitted.includes(id)),
  hides,
  profiles: chosen
})

/** Some bugs depend on a race, so their input is tried with this many seeds. */
const seeds_max = 10 // ASSUMED: the rarest showed in half of the runs.

export interface OutsideResult {
  /** The first violation that occurs with the bug and not without it. */
  readonly broken: Broken | undefined
  /** The optional profile that is needed to detect the bug, if any. */
  readonly profile: Profile | undefined
  readonly seeds: number
  /** The violations of the same runs without the bug. */
  readonly falseAlarms: ReadonlyArray<Broken>
}

const detect = (bug: Bug, input: RunInput, profile?: Profile): OutsideResult => {
  const checks = outsideChecks(componentOf(bug)!, profile && [profile])
  const falseAlarms: Array<Broken> = []
  for (let seeds = 1; seeds <= seeds_max; seeds++) {
    const seeded = { ...input, seed: input.seed + seeds - 1 }
    const { broken } = run(seeded, { ...checks, parts: bug.parts })
    if (broken === undefined) continue
    const alarm = run(seeded, checks).broken
    if (alarm === undefined && broken.kind !== "crash") return { broken, profile, seeds, falseAlarms }
    falseAlarms.push(alarm ?? broken)
  }
  return { broken: undefined, profile: undefined, seeds: seeds_max, falseAlarms }
}

/** Runs the bug on its input. A profile is tried only if the required properties detect nothing. */
export const detectFromOutside = (bug: Bug, input: RunInput): OutsideResult => {
  const required = detect(bug, input)
  if (required.broken !== undefined || componentOf(bug) !== "scheduler") return required
  for (const profile of Object.keys(profiles) as ReadonlyArray<Profile>) {
    const result = detect(bug, input, profile)
    if (result.broken !== undefined) return result
  }
  return required
}
