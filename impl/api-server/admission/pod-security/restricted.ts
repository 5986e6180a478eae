/**
 * The controls of the level restricted.
 *
 * Source: kubernetes.io, "Pod Security Standards"; pod-security-admission policy/check_*.go, v1.36.
 */
import { addsOnly, baseline, procMount } from "#impl/api-server/admission/pod-security/baseline.ts"
import {
  containersWith,
  type Control,
  distinct,
  hasUserNamespace,
  mustNotSet,
  named,
  type Subject,
  unless,
  users
} from "#impl/api-server/admission/pod-security/control.ts"

const isOnWindows = ({ minor, spec }: Subject): boolean => minor >= 25 && spec.os?.name === "windows"

const escalation: Control = (subject) => {
  const names = containersWith(subject, (context) => context.allowPrivilegeEscalation !== false)
  if (names.length === 0) return undefined
  const detail = `${named("container", names)} must set securityContext.allowPrivilegeEscalation=false`
  return { reason: "allowPrivilegeEscalation != false", detail }
}

const capabilities: Control = (subject) => {
  const details: Array<string> = []
  const names = containersWith(subject, (context) => context.capabilities?.drop?.includes("ALL") !== true)
  if (names.length > 0) details.push(`${named("container", names)} must set securityContext.capabilities.drop=["ALL"]`)
  const added = addsOnly(["NET_BIND_SERVICE"])(subject)
  if (added !== undefined) details.push(added.detail)
  return details.length === 0 ? undefined : { reason: "unrestricted capabilities", detail: details.join("; ") }
}

const allowedVolumes = [
  "configMap",
  "csi",
  "downwardAPI",
  "emptyDir",
  "ephemeral",
  "image",
  "persistentVolumeClaim",
  "projected",
  "secret"
]
const restrictedTypesOf = (volume: object): ReadonlyArray<string> =>
  Object.keys(volume).filter((key) => key !== "name" && !allowedVolumes.includes(key))

const volumeTypes: Control = ({ spec: { volumes = [] } }) => {
  const names = volumes.filter((volume) => restrictedTypesOf(volume).length > 0).map(({ name }) => name)
  if (names.length === 0) return undefined
  const types = named("restricted volume type", distinct(volumes.flatMap(restrictedTypesOf)))
  return { reason: "restricted volume types", detail: `${users("volume", names)} ${types}` }
}

/** A container inherits the field from the pod. */
const mustSet =
  (reason: string, field: "runAsNonRoot" | "seccompProfile", value: string): Control =>
  (subject) => {
    const names = containersWith(subject, (context) => context[field] === undefined)
    if (names.length === 0 || subject.spec.securityContext?.[field] !== undefined) return undefined
    return { reason, detail: `pod or ${named("container", names)} must set securityContext.${field}${value}` }
  }
const firstOf =
  (first: Control, second: Control): Control =>
  (subject) =>
    first(subject) ?? second(subject)

const nonRoot = firstOf(
  mustNotSet("runAsNonRoot != true", "securityContext.runAsNonRoot=false", (context) => context.runAsNonRoot === false),
  mustSet("runAsNonRoot != true", "runAsNonRoot", "=true")
)
const rootUser = mustNotSet("runAsUser=0", "runAsUser=0", ({ runAsUser }) => runAsUser === 0)
const seccomp = firstOf(
  baseline.seccomp,
  mustSet("seccompProfile", "seccompProfile", '.type to "RuntimeDefault" or "Localhost"')
)

const additions: ReadonlyArray<{ readonly since: number; readonly control: Control; readonly replaces?: Control }> = [
  { since: 8, control: unless(isOnWindows, escalation) },
  { since: 22, control: unless(isOnWindows, capabilities), replaces: baseline.capabilities },
  { since: 35, control: procMount, replaces: baseline.procMount },
  { since: 0, control: volumeTypes, replaces: baseline.hostPaths },
  { since: 0, control: unless(hasUserNamespace, nonRoot) },
  { since: 23, control: unless(hasUserNamespace, rootUser) },
  { since: 19, control: unless(isOnWindows, seccomp), replaces: baseline.seccomp }
]

export const restrictedAt = (minor: number): ReadonlyArray<Control> => {
  const added = additions.filter(({ since }) => since <= minor)
  const kept = Object.values(baseline).filter((control) => !added.some(({ replaces }) => replaces === control))
  return [...kept, ...added.map(({ control }) => control)]
}
