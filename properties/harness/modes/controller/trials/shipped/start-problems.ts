/** Explains from its log why a controller did not start. Only the log has the cause, in the words of Go's libraries. */
import { posix } from "node:path"
import type { ScriptObject } from "#model/events/steps.ts"
import { builtInKind, builtInResources } from "#model/kinds/catalogue.ts"
import { standInDefinition } from "#harness/manifests/application/stand-in-definitions.ts"
import { isErrorLine, shortened } from "#harness/modes/controller/trials/log.ts"
import type { Shipped } from "#harness/modes/controller/trials/shipped/controller-workload.ts"
import type { Container } from "#harness/modes/controller/trials/shipped/pod-environment.ts"
import type { Workload } from "#harness/modes/controller/trials/workload.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { knownSecrets } from "#harness/secrets/known-secrets.ts"
import { LogExcerpt } from "#harness/external/server/log-excerpt.ts"

export interface StartFailure {
  readonly cause: string
  readonly log: ReadonlyArray<string>
}

type PodContainers = Readonly<Partial<Record<"containers" | "initContainers", ReadonlyArray<Container>>>>

interface Started extends Pick<Workload, "executable" | "shipped"> {
  /** Present on virtual time. */
  readonly virtual?: object | undefined
}

const shown_max = 6
const line_max = 400
const useGo = "build it with --go, so that it finds its pod's files"

const remedies: ReadonlyArray<readonly [RegExp, (workload: Started) => string | undefined]> = [
  [/address already in use/, () => "Trials run side by side in real time. Pass --jobs 1, or free the port."],
  [
    /leader election namespace|not running in-cluster/,
    ({ shipped }) =>
      shipped === undefined
        ? "Name its Deployment with --deployment and build it with --go, or pass --leader-elect=false after --."
        : `Pass --leader-elect=false or the election's namespace after --, or ${useGo}.`
  ],
  [
    /in-cluster configuration|KUBERNETES_SERVICE_HOST|serviceaccount\/(token|namespace)/,
    () => `Pass its flag for a kubeconfig with the value {kubeconfig} after --, or ${useGo}.`
  ],
  [
    /serving-certs|tls\.(crt|key)/,
    ({ shipped }) =>
      shipped === undefined
        ? "It needs a serving certificate. Add its Deployment to the manifests, and name it with --deployment."
        : "It needs a serving certificate. Enable its Certificate and volume in the manifests, or disable webhooks."
  ],
  [/is forbidden: User/, () => "Its roles lack a permission. Add that, or pass --administrator."],
  [
    /no matches for kind|could not find the requested resource/,
    () => "Add the missing CustomResourceDefinition with -f."
  ],
  [
    /flag provided but not defined|unknown flag/,
    () => "The Deployment passes a flag that this program lacks. Check --go and --deployment."
  ],
  [
    /no such file or directory/,
    ({ executable, shipped }) =>
      shipped === undefined || executable.readsMounts
        ? "It may need a file of its image. Pass that file's path in your checkout after --."
        : `Only the paths in its arguments and environment lead to its volumes. Add the path there, or ${useGo}.`
  ],
  [
    /no such host|connection refused/,
    ({ virtual }) => virtual && "It needs a server. Describe that under `servers` in plimsoll.yaml, or disable its use."
  ]
]

/** Many programs print their flags after any error. */
const isUsageLine = (line: string): boolean => /^\s+--?\w|^ {4}\t/.test(line)

const relevantLines = (log: ReadonlyArray<string>): ReadonlyArray<string> => {
  const excerpt = new LogExcerpt()
  for (const line of log) excerpt.add(line)
  const matters = (line: string): boolean =>
    !isUsageLine(line) && (isErrorLine(line) || remedies.some(([pattern]) => pattern.test(line)))
  const errors = new Map(log.filter(matters).map((line) => [line.replace(/\d+/g, ""), line]))
  const lines =
    errors.size === 0 || excerpt.hasPanic
      ? excerpt.lines.slice(0, 2 * shown_max)
      : [...errors.values()].slice(-shown_max)
  return lines.map((line) => shortened(knownSecrets.mask(line), line_max))
}

export const startError = ({ cause, log }: StartFailure, workload: Started): BadInput => {
  const lines = relevantLines(log)
  const remedy = remedies.find(([pattern]) => lines.some((line) => pattern.test(line)))?.[1](workload)
  const general = "Check its command. It must stay running, and use the cluster of KUBECONFIG or of {kubeconfig}."
  const isOfPod = cause.startsWith("no pod")
  const parts = [
    `the controller did not start: ${cause}`,
    ...lines.map((line) => `  ${line}`),
    ...(isOfPod ? [] : [remedy ?? general])
  ]
  return new BadInput({ message: parts.join("\n") })
}

/** The files that the controller could not open, in volumes that another container of its pod would fill. */
export const filesOfOtherContainers = ({ log }: StartFailure, shipped: Shipped): ReadonlyArray<string> => {
  const { containers = [], initContainers = [] } = fieldOf(shipped.workload, "spec.template.spec") as PodContainers
  const own = containers.find(({ name }) => name === shipped.container)!
  const others = [...initContainers, ...containers].filter((container) => container !== own)
  const sharedNames = others.flatMap(({ volumeMounts = [] }) => volumeMounts.map(({ name }) => name))
  const shared = (own.volumeMounts ?? []).filter(({ name }) => sharedNames.includes(name))
  const values = [...(own.command ?? []), ...(own.args ?? []), ...(own.env ?? []).map(({ value = "" }) => value)]
  const errors = log.filter((line) => /no such file/i.test(line))
  return values
    .map((value) => value.replace(/^-[^=]*=/, ""))
    .filter((path) => shared.some(({ mountPath }) => path.startsWith(posix.join(mountPath, "/"))))
    .filter((path) => errors.some((line) => line.includes(path)))
}

/** Definitions for the kinds of other projects that the controller could not find. */
export const missingDefinitions = ({ log }: Pick<StartFailure, "log">): ReadonlyArray<ScriptObject> => {
  const builtInGroups = new Set(builtInResources.map((resource) => builtInKind(resource)!.group))
  const missing = [
    ...log.join("\n").matchAll(/no matches for kind \\*"(\w+)\\*" in version \\*"([\w-]+\.[\w.-]+)\/(\w+)/g)
  ]
  const definitions = missing
    .filter(([, , group]) => !builtInGroups.has(group!))
    .map(([, kind, group, version]) => standInDefinition(group!, kind!, [version!]))
  return [...new Map(definitions.map((definition) => [definition.metadata.name, definition])).values()]
}
