/**
 * Follows an exec probe that tests a file which the container's own script creates or removes.
 * Deviates: `ls` of a missing file exits with 1, as in BusyBox, and not with 2. No property sees this, because a probe
 * fails with either code.
 */
import type { Container } from "#model/objects/pod.ts"
import type { FailingPeriod } from "#model/objects/programs.ts"
import { predict, type Prediction } from "#model/objects/programs/shell.ts"
import { statesAt } from "#model/objects/programs/shell/files.ts"
import { variablesOf } from "#model/objects/programs/variables.ts"

/** A volume may have the file from an earlier instance or another container. */
const isOnVolume = ({ volumeMounts = [] }: Container, path: string): boolean =>
  volumeMounts.some(({ mountPath }) => `${path}/`.startsWith(mountPath.replace(/\/?$/, "/")))

/** The ages at which the command fails, in order. Undefined unless the script's files decide it. */
export const failingPeriodsOf = (
  container: Container,
  script: Prediction,
  command: ReadonlyArray<string>
): ReadonlyArray<FailingPeriod> | undefined => {
  const changes = script.files?.changes.filter(({ path }) => !isOnVolume(container, path)) ?? []
  if (changes.length === 0 || container.lifecycle?.postStart?.exec !== undefined) return undefined
  const check = command.join(" ")
  const periods: Array<FailingPeriod> = []
  let failingSince_ms: number | undefined
  for (const age_ms of new Set([0, ...changes.map(({ at_ms }) => at_ms)])) {
    const { exitCode } = predict(command, variablesOf(container.env ?? []), statesAt(changes, age_ms))
    if (exitCode === undefined) return undefined
    if (exitCode !== 0) {
      failingSince_ms ??= age_ms
    } else if (failingSince_ms !== undefined) {
      periods.push({ check, from_ms: failingSince_ms, to_ms: age_ms })
      failingSince_ms = undefined
    }
  }
  return failingSince_ms === undefined ? periods : [...periods, { check, from_ms: failingSince_ms }]
}
