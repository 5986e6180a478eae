/** Recognises a kubectl step that asks for what Kubernetes has, and a scenario's cluster lacks. */
import type { Status } from "#model/objects/status.ts"
import {
  createdAtStart,
  isBootstrapFlowControl,
  isBootstrapPolicy,
  isLocalApiService
} from "#properties/framework/expectations/partial-kinds.ts"
import { unwrittenFields } from "#model/objects/fields/unwritten.ts"
import { unwrittenEventText } from "#properties/framework/expectations/event-reasons.ts"
import { allRows } from "#model/objects/fields.ts"
import type { Gap } from "#model/objects/fields/row.ts"
import { adviceFor } from "#harness/checks/unmodelled-fields.ts"

/**
 * By resource: a test for the names of the objects that kube-apiserver creates at its start. The real API server of a
 * scenario lacks the roles and the ConfigMap too, because it runs without RBAC and without a client CA.
 */
const omitted: Readonly<Record<string, (name: string) => boolean>> = {
  apiservices: isLocalApiService,
  flowschemas: isBootstrapFlowControl,
  prioritylevelconfigurations: isBootstrapFlowControl,
  clusterroles: isBootstrapPolicy,
  clusterrolebindings: isBootstrapPolicy,
  roles: isBootstrapPolicy,
  rolebindings: isBootstrapPolicy,
  configmaps: (name) => name === "extension-apiserver-authentication"
}

/** `field` is that of a refusal's cause, as "spec.ipFamilies[0]". */
const refusedGapsOf = (field = ""): ReadonlyArray<Gap> =>
  allRows
    .filter(({ name }) => field.split(/[.[]/).includes(name))
    .flatMap(({ gaps }) => gaps.filter(({ isRefused }) => isRefused))

/** Says which such object one of these refusals did not find, or which request Plimsoll does not simulate. */
export const omittedObjectIn = (refusals: ReadonlyArray<Status>): string | undefined => {
  const unsimulated = refusals.find(({ code }) => code === 501)
  if (unsimulated !== undefined) return `${unsimulated.message}. Neither a setting nor --on-kubernetes helps`
  const [gap] = refusals.flatMap(({ details }) => details?.causes ?? []).flatMap(({ field }) => refusedGapsOf(field))
  if (gap !== undefined) return `the API server refused what another cluster may accept. ${gap.says}. ${adviceFor(gap)}`
  const isOmitted = ({ details: { kind = "", name = "" } = {}, reason }: Status): boolean =>
    reason === "NotFound" && Object.hasOwn(omitted, kind) && omitted[kind]!(name)
  const { kind, name } = refusals.find(isOmitted)?.details ?? {}
  return name && `kubectl asked for ${kind}/${name}, which Kubernetes creates and a scenario's cluster lacks`
}

const kindsIn = (command: string): ReadonlyArray<string> =>
  [...createdAtStart.keys()].filter((kind) => command.toLowerCase().includes(kind.toLowerCase()))

/** Says which such object is among the texts that the command has not printed. */
export const omittedNameIn = (command: string, missing: ReadonlyArray<string>): string | undefined => {
  const name = missing.find((text) => kindsIn(command).some((kind) => createdAtStart.get(kind)!(text)))
  return name && `the step expects ${name}, which Kubernetes creates and a scenario's cluster lacks`
}

/** For a command that has printed no object: says which kind is never empty in Kubernetes. */
export const omittedKindIn = (command: string): string | undefined => {
  const resource = /\bget +([\w.]+)(?: +-o *\w+)? *$/.exec(command)?.[1]
  const kind = kindsIn(resource ?? "").at(-1)
  return kind && `kubectl listed no ${kind}. Kubernetes creates some, and a scenario's cluster lacks them`
}

const printsEvents = (command: string): boolean => /\b(?:describe|events?|ev)\b/.test(command)

/** Says why a real cluster may let the command succeed, and print the texts that it has not printed. */
export const unwrittenOutputOf = (
  command: string,
  missing: ReadonlyArray<string>,
  output: string
): string | undefined => {
  const withoutIndexes = (text: string): string => text.replaceAll(/\[[^\]]*\]/g, "")
  const isExpected = (path: string): boolean =>
    /(?:-o|--output)[ =]*(?:json|yaml)/.test(command) &&
    missing.some((text) => text.split(/\W+/).includes(path.split(".").at(-1)!))
  const field = [...unwrittenFields]
    .flatMap(([kind, paths]) => (command.toLowerCase().includes(kind.toLowerCase()) ? paths : []))
    .find((path) => withoutIndexes(command).includes(withoutIndexes(path)) || isExpected(path))
  if (field !== undefined) return `kubectl asked for ${field}, which Kubernetes writes and Plimsoll does not`
  const doubts = printsEvents(command) ? missing.map((text) => unwrittenEventText(text, output)) : []
  return doubts.includes(undefined) ? undefined : doubts[0]
}

/** For a command that has printed all its texts: says why a real cluster may not print that it has no Events. */
export const absentEventsIn = (command: string, prints: ReadonlyArray<string>): string | undefined =>
  printsEvents(command) && prints.some((text) => /Events:\s+<none>|^No (?:resources|events) found/.test(text))
    ? "the step expects no Events, and Plimsoll does not write all that Kubernetes does"
    : undefined
