/**
 * The PodSecurity plugin: rejects the pods that violate the level in their namespace's labels, and warns about pods
 * and pod templates.
 *
 * Source: pod-security-admission admission/admission.go, api/helpers.go, v1.36.
 * Deviates: Pod Security has no cluster-wide defaults or exemptions, and its mode `audit` has no effect. No property
 * sees this, because a default cluster has neither, and `audit` writes only to the audit log.
 */
import { cachedList, cachedNamed } from "#impl/api-server/admission/cached.ts"
import { baseline } from "#impl/api-server/admission/pod-security/baseline.ts"
import { type Breach, distinct, nounFor } from "#impl/api-server/admission/pod-security/control.ts"
import { restrictedAt } from "#impl/api-server/admission/pod-security/restricted.ts"
import type { Cachers, Warn } from "#impl/api-server/base.ts"
import { forbiddenTo, invalid } from "#impl/api-server/status.ts"
import { type ApiObject, isKind } from "#model/kinds.ts"
import { type Cause, type Causes, invalidValue } from "#model/objects/causes.ts"
import { equal } from "#model/objects/equality.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import type { Namespace } from "#model/objects/namespace.ts"
import type { GivenContainer, GivenPodSpec, Pod } from "#model/objects/pod.ts"
import type { Status } from "#model/objects/status.ts"

type Template = Schemas["io.k8s.api.core.v1.PodTemplateSpec"]
interface Standard {
  readonly level: string
  readonly version: string
}

const levels = ["privileged", "baseline", "restricted"]
const prefix = "pod-security.kubernetes.io/"
const labelOf = (namespace: Namespace | undefined, name: string): string | undefined =>
  namespace?.metadata.labels?.[prefix + name]
const isStricter = (a: Standard, b: Standard): boolean => levels.indexOf(a.level) > levels.indexOf(b.level)
const textOf = ({ level, version }: Standard): string => `"${level}:${version}"`

const standardOf = (namespace: Namespace | undefined, mode: "enforce" | "warn"): Standard => ({
  level: labelOf(namespace, mode) ?? "privileged",
  version: labelOf(namespace, `${mode}-version`) ?? "latest"
})

/** Without a label of its own, the mode warn follows the mode enforce. */
const warnedStandardOf = (namespace: Namespace | undefined): Standard => {
  if (labelOf(namespace, "warn") !== undefined) return standardOf(namespace, "warn")
  const { level, version } = standardOf(namespace, "enforce")
  return { level, version: labelOf(namespace, "warn-version") ?? version }
}

const containersOf = (spec: GivenPodSpec): ReadonlyArray<GivenContainer> => [
  ...(spec.initContainers ?? []),
  ...spec.containers,
  ...(spec.ephemeralContainers ?? [])
]

const breachesOf = ({ metadata, spec }: Template, { level, version }: Standard): ReadonlyArray<Breach> => {
  if (level === "privileged" || spec === undefined) return []
  const minor = version === "latest" ? Infinity : Number(version.slice("v1.".length))
  const subject = { annotations: metadata?.annotations ?? {}, spec, containers: containersOf(spec), minor }
  const controls = level === "baseline" ? Object.values(baseline) : restrictedAt(minor)
  return controls.flatMap((control) => control(subject) ?? [])
}

const violationOf = (template: Template, standard: Standard): string | undefined => {
  const details = breachesOf(template, standard).map(({ detail, reason }) => `${reason} (${detail})`)
  return details.length === 0 ? undefined : `PodSecurity ${textOf(standard)}: ${details.join(", ")}`
}

/** The standard of its namespace that the pod violates, and how. */
export const enforcedViolationOf = (pod: Template, namespace: Namespace | undefined): string | undefined =>
  violationOf(pod, standardOf(namespace, "enforce"))

const labelErrors = (namespace: Namespace): Causes => {
  const causes: Array<Cause> = []
  for (const mode of ["enforce", "audit", "warn"]) {
    const level = labelOf(namespace, mode) ?? "privileged"
    if (!levels.includes(level)) {
      causes.push(invalidValue(`metadata.labels[${prefix}${mode}]`, level, `must be one of ${levels.join(", ")}`))
    }
    const version = labelOf(namespace, `${mode}-version`) ?? "latest"
    if (!/^(latest|v1\.(0|[1-9]\d*))$/.test(version)) {
      causes.push(invalidValue(`metadata.labels[${prefix}${mode}-version]`, version, 'must be "latest" or "v1.x"'))
    }
  }
  return causes
}

const existingPodWarnings = (cachers: Cachers, namespace: Namespace, existing: Namespace): ReadonlyArray<string> => {
  const standard = standardOf(namespace, "enforce")
  const previous = standardOf(existing, "enforce")
  if (standard.version === previous.version && !isStricter(standard, previous)) return []
  const { name } = namespace.metadata
  const violators = cachedList<Pod>(cachers, "pods", name)
    .map((pod) => ({
      pod,
      reasons: breachesOf(pod, standard)
        .map(({ reason }) => reason)
        .join(", ")
    }))
    .filter(({ reasons }) => reasons !== "")
  if (violators.length === 0) return []
  const lines = distinct(violators.map(({ reasons }) => reasons)).map((reasons) => {
    const [first, ...others] = violators.filter((violator) => violator.reasons === reasons)
    const more = others.length === 0 ? "" : ` (and ${others.length} other ${nounFor("pod", others)})`
    return `${first!.pod.metadata.name}${more}: ${reasons}`
  })
  const lead = `existing pods in namespace "${name}" violate the new PodSecurity enforce level ${textOf(standard)}`
  return [lead, ...lines.toSorted()]
}

const workloads: ReadonlySet<string> = new Set([
  "daemonsets",
  "deployments",
  "jobs",
  "replicasets",
  "replicationcontrollers",
  "statefulsets"
])

const templateOf = (resource: string, object: ApiObject): Template | undefined => {
  if (isKind(object, "Pod")) return object
  if (isKind(object, "CronJob")) return object.spec.jobTemplate.spec?.template
  const holder = object as { readonly template?: Template; readonly spec?: { readonly template?: Template } }
  if (resource === "podtemplates") return holder.template
  return workloads.has(resource) ? holder.spec?.template : undefined
}

const imagesOf = ({ spec }: Pod): ReadonlyArray<unknown> => containersOf(spec).map(({ image }) => image)

/** Returns undefined if the object is admitted. */
export const checkPodSecurity = (
  cachers: Cachers,
  resource: string,
  object: ApiObject,
  existing: ApiObject | undefined,
  warn: Warn | undefined
): Status | undefined => {
  const { name, namespace: namespaceName = "" } = object.metadata
  if (isKind(object, "Namespace")) {
    const causes = labelErrors(object)
    if (causes.length > 0) return invalid(resource, name, causes)
    if (isKind(existing, "Namespace")) existingPodWarnings(cachers, object, existing).forEach((text) => warn?.(text))
    return undefined
  }
  const template = templateOf(resource, object)
  if (template === undefined) return undefined
  // An update of a pod is checked only if it adds a container or changes an image.
  if (isKind(existing, "Pod") && equal(imagesOf(existing), imagesOf(object as Pod))) return undefined
  const namespace = cachedNamed<Namespace>(cachers, "namespaces", namespaceName)
  const violation = resource === "pods" ? enforcedViolationOf(template, namespace) : undefined
  if (violation !== undefined) return forbiddenTo(resource, name, `violates ${violation}`)
  const warning = violationOf(template, warnedStandardOf(namespace))
  if (warning !== undefined) warn?.(`would violate ${warning}`)
  return undefined
}
