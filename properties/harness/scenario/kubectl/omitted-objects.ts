/** Recognises a kubectl step that asks for what Kubernetes has, and a scenario's cluster lacks. */
import { systemPriorities } from "#model/objects/priority-class.ts"
import type { Status } from "#model/objects/status.ts"
import { isBootstrapPolicy } from "#properties/framework/expectations/partial-kinds.ts"
import { unwrittenFields } from "#model/objects/fields/unwritten.ts"
import { unwrittenReasonAmong } from "#properties/framework/expectations/event-reasons.ts"

/** By resource: a test for the names of the objects that kube-apiserver creates at its start. */
const omitted: Readonly<Record<string, (name: string) => boolean>> = {
  priorityclasses: (name) => Object.hasOwn(systemPriorities, name),
  clusterroles: isBootstrapPolicy,
  clusterrolebindings: isBootstrapPolicy,
  roles: isBootstrapPolicy,
  rolebindings: isBootstrapPolicy,
  configmaps: (name) => name === "extension-apiserver-authentication"
}

/** Says which such object one of these refusals did not find. */
export const omittedObjectIn = (refusals: ReadonlyArray<Status>): string | undefined => {
  const isOmitted = ({ details: { kind = "", name = "" } = {}, reason }: Status): boolean =>
    reason === "NotFound" && Object.hasOwn(omitted, kind) && omitted[kind]!(name)
  const { kind, name } = refusals.find(isOmitted)?.details ?? {}
  return name && `kubectl asked for ${kind}/${name}, which Kubernetes creates and a scenario's cluster lacks`
}

/** Says why a real cluster may print one of the texts that the command has not printed. */
export const unwrittenOutputOf = (command: string, missing: ReadonlyArray<string>): string | undefined => {
  const withoutIndexes = (text: string): string => text.replaceAll(/\[[^\]]*\]/g, "")
  const field = [...unwrittenFields]
    .flatMap(([kind, paths]) => (command.toLowerCase().includes(kind.toLowerCase()) ? paths : []))
    .find((path) => withoutIndexes(command).includes(withoutIndexes(path)))
  if (field !== undefined) return `kubectl asked for ${field}, which Kubernetes writes and Plimsoll does not`
  return /\b(?:describe|events?|ev)\b/.test(command) ? unwrittenReasonAmong(missing.join(" ").split(/\W+/)) : undefined
}
