/**
 * kubectl measures its timeouts on the host's clock. So it gets values that it never reaches, and the conversation
 * measures the written ones in simulated time. Source: kubectl pkg/cmd, v1.36.
 */
import type { Request } from "#impl/ports/api.ts"
import { isMutation } from "#harness/run/script/kubectl.ts"
import { type Arguments, isSet, lastFlag } from "#harness/scenario/kubectl/arguments.ts"

export interface Timeout {
  readonly after_ms: number
  /** "patience": kubectl itself would wait for ever, so the time counts from its last progress. */
  readonly origin: "step" | "flag" | "default" | "patience"
}

export interface Timers {
  readonly timeout: Timeout
  /** The value of --request-timeout. */
  readonly request_ms: number | undefined
  /** The arguments that kubectl gets. */
  readonly args: ReadonlyArray<string>
}

/** Longer than a Deployment's progress deadline, at which `rollout status` fails by itself. */
const patience_ms = 15 * 60_000
const waitTimeout_ms = 30_000
const replaceTimeout_ms = 5 * 60_000
const watchTimeout_ms = 60_000
const hostTimeout = "168h"

const unit_ms: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  µs: 1e-3,
  μs: 1e-3,
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000
}

/** Returns undefined for a duration that sets no limit, and for one that kubectl will reject. */
const goDuration_ms = (text = ""): number | undefined => {
  if (!/^\+?(?:(?:\d+\.?\d*|\.\d+)(?:[nuµμm]?s|m|h))+$/.test(text)) return undefined
  const parts = [...text.matchAll(/([\d.]+)([^\d.]+)/g)]
  return parts.reduce((sum, [, count, unit]) => sum + Number(count) * unit_ms[unit!]!, 0) || undefined
}

/** The timeout that kubectl has without a flag. */
const defaultTimeout_ms = (read: Arguments): number | undefined => {
  const given = lastFlag(read, "--timeout")
  if (read.command === "wait" && given === undefined) return waitTimeout_ms
  return read.command === "replace" && isSet(read, "--force") ? replaceTimeout_ms : undefined
}

/** `step_ms` is the step's field `timeout`. `isEndless` is true for a command that runs until the user ends it. */
export const timersOf = (
  words: ReadonlyArray<string>,
  read: Arguments,
  step_ms: number | undefined,
  isEndless: boolean
): Timers => {
  const own_ms = goDuration_ms(lastFlag(read, "--timeout")?.value)
  const request_ms = goDuration_ms(lastFlag(read, "--request-timeout")?.value?.replace(/^\d+$/, "$&s"))
  const flag_ms = isEndless ? request_ms : own_ms
  const default_ms = defaultTimeout_ms(read)
  const timeoutOf = (): Timeout => {
    if (step_ms !== undefined && step_ms <= (flag_ms ?? Infinity)) return { after_ms: step_ms, origin: "step" }
    if (flag_ms !== undefined) return { after_ms: flag_ms, origin: "flag" }
    if (isEndless) return { after_ms: watchTimeout_ms, origin: "default" }
    if (default_ms !== undefined) return { after_ms: default_ms, origin: "default" }
    return { after_ms: patience_ms, origin: "patience" }
  }
  // Of two values of a flag, kubectl takes the later one.
  const overrides = [
    ...((own_ms ?? default_ms) === undefined ? [] : [`--timeout=${hostTimeout}`]),
    ...(request_ms === undefined ? [] : ["--request-timeout=0"])
  ]
  return { timeout: timeoutOf(), request_ms, args: words.toSpliced(read.flagsEnd, 0, ...overrides) }
}

/** Some commands apply their timeout to each object in turn. Returns the object whose turn this request begins. */
export const timedObjectOf = (command: string, request: Request): string | undefined => {
  const { fieldSelector, name, namespace, resource } = Object(request)
  const begins =
    (command === "drain" && request.verb === "list" && resource === "pods") ||
    (command === "rollout" && request.verb === "watch") ||
    (["apply", "scale"].includes(command) && isMutation(request))
  return begins ? JSON.stringify([resource, namespace, name, fieldSelector]) : undefined
}
