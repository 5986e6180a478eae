/** Decides whether the cluster has made a kubectl command fail. Only such a failure counts. */
import type { Status } from "#model/objects/status.ts"

/** What the cluster has told one command. */
export interface Responses {
  readonly refusals: ReadonlyArray<Status>
  /** True if the command has got an object or a list. */
  readonly hasRead: boolean
  /** In lower case: the names of the custom resources that the scenario defines at any time. */
  readonly customNames: ReadonlySet<string>
}

/** kubectl goes on after a file that it cannot use, so the cluster may have refused another one. */
const badFile = /the path ".*" does not exist|error (?:parsing|reading|validating) "?\S|unable to decode "/

/**
 * The errors with which kubectl reports the state of an object that it has read. The conversation cannot tell them from
 * a mistake that kubectl notices late, such as an unknown output format. Source: kubectl pkg/cmd, pkg/drain, pkg/scale
 * and pkg/polymorphichelpers, v1.36.
 */
const reportsOfState: ReadonlyArray<RegExp> = [
  // rollout
  /exceeded its progress deadline|object has been deleted|is different from the running revision/,
  /rollout status is only available for|is already paused|is not paused|paused deployment|restart has already been/,
  /no rollout history found|no last revision to roll back to|unable to find (?:the )?specified revision/,
  // wait, scale and apply --force
  /condition not met for|no matching resources found|no objects passed to scale|context deadline exceeded/,
  /Expected (?:replicas|resource version) to be|\(NotFound\)/,
  // drain
  /cannot delete (?:DaemonSet-managed )?Pods|cannot delete cannot delete/,
  // label, annotate and taint
  /--overwrite is false|taint ".*" not found/,
  // set, expose, certificate and apply view-last-applied
  /unable to find container named|key \S+ not found in|couldn't find port via|cannot be exposed/,
  /is already (?:Approved|Denied)|no last-applied-configuration annotation/,
  // A template of get
  /array index out of bounds|error executing jsonpath .* is not found/
]

/** kubectl prints a refusal's message, or only its causes. It expects some refusals, and does not print those. */
const reportedTexts = (refusals: ReadonlyArray<Status>, output: string): ReadonlyArray<string> =>
  refusals
    .flatMap(({ details, message }) => [message, ...(details?.causes ?? []).map((cause) => cause.message)])
    .flatMap((text) => (text && output.includes(text) ? text : []))

/** A type that the scenario never defines is misspelt. A missing API version is the cluster's answer. */
const lacksType = (output: string, { customNames }: Responses): boolean => {
  const [, type] = /the server doesn't have a resource type "([^".]*)/.exec(output) ?? []
  return type === undefined ? /no matches for kind "/.test(output) : customNames.has(type.toLowerCase())
}

/** kubectl catches SIGINT and SIGTERM while it waits, and then exits with code 1, mostly without a message. */
const isInterrupted = (output: string): boolean =>
  !/^error/im.test(output) || /timed out waiting for the condition|context canceled/.test(output)

/** What has made a command fail. */
export type Cause = "cluster" | "command" | "signal"

/** For a command that has not exited with 0. kubectl reports each of its errors with code 1. */
export const causeOf = (exitCode: number | null, output: string, responses: Responses): Cause => {
  if (exitCode !== 1) return "signal"
  const reported = reportedTexts(responses.refusals, output)
  const ownWords = reported.reduce((rest, text) => rest.replaceAll(text, ""), output)
  if (badFile.test(ownWords)) return "command"
  if (reported.length > 0 || lacksType(output, responses)) return "cluster"
  if (!responses.hasRead) return "command"
  if (reportsOfState.some((report) => report.test(output))) return "cluster"
  return isInterrupted(output) ? "signal" : "command"
}
