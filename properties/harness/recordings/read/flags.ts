/**
 * Derives the timeouts and thresholds that charts and properties use from a cluster's non-default flags. The flags come
 * from the header of a recording, or from `--flag kube-controller-manager.node-monitor-grace-period=12s`.
 */
import { isRecord } from "#model/objects/record.ts"
import { BadInputFile } from "#harness/recordings/read/observations.ts"
import { type Limits, limits as defaults } from "#properties/framework/history/limits.ts"

/** For each "COMPONENT.FLAG": the limit that the flag sets, and the parser of its value. */
const supportedFlags: Readonly<Record<string,
{ readonly limit: keyof Limits; readonly parse: (text: string) => number }>> = {
  "kube-controller-manager.node-monitor-grace-period": { limit: "nodeMonitorGracePeriod_ms", parse: durationOf },
  "kube-controller-manager.node-monitor-period": { limit: "nodeMonitorPeriod_ms", parse: durationOf },
  "kube-controller-manager.node-eviction-rate": { limit: "nodeEvictionRate_per_s", parse: Number },
  "kube-controller-manager.secondary-node-eviction-rate": { limit: "secondaryNodeEvictionRate_per_s", parse: Number },
  "kube-controller-manager.large-cluster-size-threshold": { limit: "largeClusterThreshold", parse: Number },
  "kube-controller-manager.unhealthy-zone-threshold": { limit: "unhealthyZoneThreshold", parse: Number },
  "kube-controller-manager.terminated-pod-gc-threshold": { limit: "terminatedPods_max", parse: Number },
  "kube-controller-manager.leader-elect-lease-duration": { limit: "leaseDuration_ms", parse: durationOf },
  "kube-controller-manager.leader-elect-renew-deadline": { limit: "renewDeadline_ms", parse: durationOf }
}

const unitLengths_ms: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 }

/**
 * Converts a duration such as "12s" or "1m30s" to milliseconds. Only the units ms, s, m and h are parsed; any other
 * text gives NaN.
 */
function durationOf(text: string): number {
  const parts = [...text.matchAll(/(\d+(?:\.\d+)?)(ms|s|m|h)/g)]
  return parts.map(([part]) => part).join("") !== text || parts.length === 0 ? NaN
    : parts.reduce((sum, [, number, unit]) => sum + Number(number) * unitLengths_ms[unit!]!, 0)
}

/** Splits flags into names and values. Accepts "--a=1 --b=2", ["--a=1", "--b=2"] or { a: 1, b: 2 }. */
const pairsOf = (flags: unknown): ReadonlyArray<readonly [flag: string, value: string]> => {
  if (isRecord(flags)) {
    return Object.entries(flags).map(([flag, value]) => [flag.replace(/^--/, ""), String(value)])
  }
  const words = Array.isArray(flags) ? flags.map(String) : String(flags).split(/\s+/)
  return words.filter((word) => word.startsWith("--")).map((word) => {
    const [flag = "", value = "true"] = word.slice(2).split(/=(.*)/s)
    return [flag, value]
  })
}

/** Parses the value of --flag, which must have the form COMPONENT.FLAG=VALUE. */
export const parseFlagOverride = (text: string): readonly [component: string, flag: string] => {
  const [, component, flag, value] = /^([\w-]+)\.(?:--)?([\w-]+)=(.*)$/s.exec(text) ?? []
  if (component === undefined) {
    throw new BadInputFile(`--flag ${text}: expected COMPONENT.FLAG=VALUE, such as ` +
      "kube-controller-manager.node-monitor-grace-period=12s")
  }
  return [component, `--${flag}=${value}`]
}

/** The limits of a cluster with these flags. `overrides` take precedence. Flags that no property reads are ignored. */
export const limitsOf = (
  flags: Readonly<Record<string, unknown>>, overrides: ReadonlyArray<readonly [component: string, flag: string]> = []
): Limits => {
  const limits = { ...defaults }
  for (const [component, componentFlags] of [...Object.entries(flags), ...overrides]) {
    for (const [flag, value] of pairsOf(componentFlags)) {
      const definition = supportedFlags[`${component}.${flag}`]
      if (definition === undefined) continue
      const number = definition.parse(value)
      if (Number.isNaN(number)) {
        throw new BadInputFile(`the flag --${flag} of ${component} has the value "${value}"; ` +
          "expected a number, or a duration such as 12s")
      }
      limits[definition.limit] = number
    }
  }
  return limits
}

/** Returns the limits that each configurable chart takes, keyed by the chart's name. */
export const chartLimits = ({ leaseDuration_ms, renewDeadline_ms }: Limits): Readonly<Record<string, object>> => ({
  "leader-election.lease": { leaseDuration_ms, renewDeadline_ms }
})
