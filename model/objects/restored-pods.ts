/** What the objects of a snapshot say about a pod's stop and about its operator. */
import type { ApiObject } from "#model/kinds.ts"
import type { Container, Pod } from "#model/objects/pod.ts"
import { containersOf } from "#model/objects/pod/roles.ts"

/** Loading gives this annotation to each object of an operator. Its value names the operator or its custom object. */
export const operatorKey = "plimsoll.test/operator"

/** Loading gives this annotation to a PodDisruptionBudget if nothing shows whether a tool or an operator wrote it. */
export const unknownWriterKey = "plimsoll.test/unknown-writer"

export const operatorOf = ({ metadata }: Pick<ApiObject, "metadata">): string | undefined =>
  metadata.annotations?.[operatorKey]

export interface StopTime {
  /** The sleep of its preStop hooks. The pod takes at least this long. */
  readonly sleep_ms: number
  /** The pod takes at most this long. */
  readonly grace_ms: number
  /** True if a preStop hook does more than sleep, so that the snapshot does not show when it ends. */
  readonly hasOpenHook: boolean
}

const unit_ms: Readonly<Record<string, number>> = { "": 1_000, s: 1_000, m: 60_000, h: 3_600_000 }
const sleepCommand = /^(?:\S*\/)?sleep (\d+(?:\.\d+)?)([smh]?)$/
const shellPrefix = /^(?:\S*\/)?(?:ba|da|a)?sh -\w*c /
/** A script with these words may skip a sleep, or repeat it. */
const controlFlow = /\b(?:while|until|for|if|case|exit)\b|\|\|/

const hookOf = ({ lifecycle }: Container): Omit<StopTime, "grace_ms"> => {
  const hook = lifecycle?.preStop
  if (hook === undefined) return { sleep_ms: 0, hasOpenHook: false }
  if (hook.sleep !== undefined) return { sleep_ms: 1_000 * hook.sleep.seconds, hasOpenHook: false }
  const script = (hook.exec?.command ?? []).join(" ").replace(shellPrefix, "").trim()
  if (controlFlow.test(script)) return { sleep_ms: 0, hasOpenHook: true }
  let sleep_ms = 0
  let hasOpenHook = false
  for (const command of script.split(/;|&&|\n/)) {
    const [, amount, unit = ""] = sleepCommand.exec(command.trim()) ?? []
    if (amount === undefined) hasOpenHook = true
    else sleep_ms += Number(amount) * unit_ms[unit]!
  }
  return { sleep_ms, hasOpenHook }
}

export const stopTimeOf = ({ spec }: Pod): StopTime => {
  const grace_ms = 1_000 * (spec.terminationGracePeriodSeconds ?? 30)
  const hooks = containersOf(spec).map(hookOf)
  return {
    sleep_ms: Math.min(grace_ms, Math.max(0, ...hooks.map(({ sleep_ms }) => sleep_ms))),
    grace_ms,
    hasOpenHook: hooks.some(({ hasOpenHook }) => hasOpenHook)
  }
}
