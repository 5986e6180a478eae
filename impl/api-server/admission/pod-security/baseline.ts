/**
 * The controls of the level baseline.
 *
 * Source: kubernetes.io, "Pod Security Standards"; pod-security-admission policy/check_*.go, v1.36.
 */
import {
  type Control,
  distinct,
  forbiddenIn,
  hasUserNamespace,
  mustNotSet,
  named,
  nounFor,
  quoted,
  type SecurityContext,
  settersOf,
  type Subject,
  unless,
  users
} from "#impl/api-server/admission/pod-security/control.ts"
import type { GivenContainer } from "#model/objects/pod.ts"

type Texts = ReadonlyArray<string>

const unconfined = (profile: { readonly type: string } | undefined): Texts =>
  profile === undefined || profile.type === "RuntimeDefault" || profile.type === "Localhost" ? [] : [profile.type]

const forbiddenAnnotations = ({ annotations }: Subject, isProfile: (key: string) => boolean, allowed: RegExp): Texts =>
  Object.entries(annotations)
    .filter(([key, value]) => isProfile(key) && !allowed.test(value))
    .map(([key, value]) => `${key}=${JSON.stringify(value)}`)
    .toSorted()

const appArmor: Control = (subject) => {
  const { setters, values } = forbiddenIn(subject, ({ appArmorProfile }) => unconfined(appArmorProfile))
  const isProfile = (key: string): boolean => key.startsWith("container.apparmor.security.beta.kubernetes.io/")
  const annotations = forbiddenAnnotations(subject, isProfile, /^($|runtime\/default$|localhost\/)/)
  const profiles = [...values, ...annotations]
  if (profiles.length === 0) return undefined
  const sources = [setters, annotations.length > 0 && nounFor("annotation", annotations)].filter(Boolean)
  return {
    reason: nounFor("forbidden AppArmor profile", profiles),
    detail: `${sources.join(" and ")} must not set AppArmor profile type to ${quoted(profiles)}`
  }
}

export const addsOnly =
  (allowed: Texts): Control =>
  (subject) => {
    const { setters, values } = forbiddenIn(subject, ({ capabilities }) =>
      (capabilities?.add ?? []).filter((name) => !allowed.includes(name))
    )
    if (values.length === 0) return undefined
    const detail = `${setters} must not include ${quoted(values)} in securityContext.capabilities.add`
    return { reason: "non-default capabilities", detail }
  }
const defaultCapabilities = [
  "AUDIT_WRITE",
  "CHOWN",
  "DAC_OVERRIDE",
  "FOWNER",
  "FSETID",
  "KILL",
  "MKNOD",
  "NET_BIND_SERVICE",
  "SETFCAP",
  "SETGID",
  "SETPCAP",
  "SETUID",
  "SYS_CHROOT"
]

const hostNamespaces: Control = ({ spec }) => {
  const shared = (["hostNetwork", "hostPID", "hostIPC"] as const).filter((field) => spec[field] === true)
  if (shared.length === 0) return undefined
  return { reason: "host namespaces", detail: shared.map((field) => `${field}=true`).join(", ") }
}

const hostPaths: Control = ({ spec: { volumes = [] } }) => {
  const names = volumes.filter(({ hostPath }) => hostPath !== undefined).map(({ name }) => name)
  return names.length === 0 ? undefined : { reason: "hostPath volumes", detail: named("volume", names) }
}

const hostPortsOf = ({ ports = [] }: GivenContainer): Texts =>
  ports.flatMap(({ hostPort }) => (hostPort ? [String(hostPort)] : []))

const hostPorts: Control = ({ containers }) => {
  const names = containers.filter((container) => hostPortsOf(container).length > 0).map(({ name }) => name)
  if (names.length === 0) return undefined
  const ports = distinct(containers.flatMap(hostPortsOf))
  return {
    reason: "hostPort",
    detail: `${users("container", names)} ${nounFor("hostPort", ports)} ${ports.join(", ")}`
  }
}

const probedHostsOf = ({ lifecycle, livenessProbe, readinessProbe, startupProbe }: GivenContainer): Texts =>
  [livenessProbe, readinessProbe, startupProbe, lifecycle?.postStart, lifecycle?.preStop].flatMap(
    (handler) => handler?.httpGet?.host || handler?.tcpSocket?.host || []
  )

const probedHosts: Control = ({ containers, minor }) => {
  const names = containers.filter((container) => probedHostsOf(container).length > 0).map(({ name }) => name)
  if (minor < 34 || names.length === 0) return undefined
  const reason = "probe or lifecycle host"
  const hosts = distinct(containers.flatMap(probedHostsOf))
  return { reason, detail: `${users("container", distinct(names))} ${named(reason, hosts)}` }
}

export const procMount: Control = (subject) => {
  const { setters, values } = forbiddenIn(subject, ({ procMount: type = "Default" }) =>
    type === "Default" ? [] : [type]
  )
  if (values.length === 0) return undefined
  return { reason: "procMount", detail: `${setters} must not set securityContext.procMount to ${quoted(values)}` }
}

const seLinux: Control = (subject) => {
  const allowed = ["", "container_t", "container_init_t", "container_kvm_t"]
  if (subject.minor >= 31) allowed.push("container_engine_t")
  const typesOf = ({ seLinuxOptions }: SecurityContext): Texts =>
    [seLinuxOptions?.type ?? ""].filter((type) => !allowed.includes(type))
  const setters = settersOf(
    subject,
    (context) => typesOf(context).length > 0 || context.seLinuxOptions?.user || context.seLinuxOptions?.role
  )
  if (setters === "") return undefined
  const types = forbiddenIn(subject, typesOf).values
  const options = types.length > 0 ? [named("type", types)] : []
  for (const field of ["user", "role"] as const) {
    if (settersOf(subject, ({ seLinuxOptions }) => seLinuxOptions?.[field]) !== "")
      options.push(`${field} may not be set`)
  }
  return {
    reason: "seLinuxOptions",
    detail: `${setters} set forbidden securityContext.seLinuxOptions: ${options.join("; ")}`
  }
}

const seccompAnnotations: Control = (subject) => {
  const domain = "seccomp.security.alpha.kubernetes.io"
  const keys = [`${domain}/pod`, ...subject.containers.map(({ name }) => `container.${domain}/${name}`)]
  const found = forbiddenAnnotations(subject, (key) => keys.includes(key), /^((runtime|docker)\/default$|localhost\/)/)
  if (found.length === 0) return undefined
  return { reason: "seccompProfile", detail: `forbidden ${nounFor("annotation", found)} ${found.join(", ")}` }
}

const seccomp: Control = (subject) => {
  if (subject.minor < 19) return seccompAnnotations(subject)
  const { setters, values } = forbiddenIn(subject, ({ seccompProfile }) => unconfined(seccompProfile))
  if (values.length === 0) return undefined
  const detail = `${setters} must not set securityContext.seccompProfile.type to ${quoted(values)}`
  return { reason: "seccompProfile", detail }
}

const safeSysctls = [
  { since: 0, pattern: /^kernel\.shm_rmid_forced$/ },
  {
    since: 0,
    pattern: /^net\.ipv4\.(ip_local_port_range|tcp_syncookies|ping_group_range|ip_unprivileged_port_start)$/
  },
  { since: 27, pattern: /^net\.ipv4\.ip_local_reserved_ports$/ },
  { since: 29, pattern: /^net\.ipv4\.tcp_(fin_timeout|keepalive_(time|intvl|probes))$/ },
  { since: 32, pattern: /^net\.ipv4\.tcp_[rw]mem$/ }
]

const sysctls: Control = ({ minor, spec }) => {
  const unsafe = (spec.securityContext?.sysctls ?? [])
    .map(({ name }) => name)
    .filter((name) => !safeSysctls.some(({ pattern, since }) => since <= minor && pattern.test(name)))
  return unsafe.length === 0 ? undefined : { reason: "forbidden sysctls", detail: unsafe.join(", ") }
}

/** In the order in which Kubernetes reports them. */
export const baseline = {
  appArmor,
  capabilities: addsOnly(defaultCapabilities),
  hostNamespaces,
  hostPaths,
  hostPorts,
  probedHosts,
  privileged: mustNotSet("privileged", "securityContext.privileged=true", ({ privileged }) => privileged),
  procMount: unless(hasUserNamespace, procMount),
  seLinux,
  seccomp,
  sysctls,
  hostProcess: mustNotSet(
    "hostProcess",
    "securityContext.windowsOptions.hostProcess=true",
    ({ windowsOptions }) => windowsOptions?.hostProcess
  )
} satisfies Readonly<Record<string, Control>>
