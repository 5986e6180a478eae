/**
 * Validates the fields that depend on a pod's operating system. Source: validateOS, validateLinux, validateWindows,
 * validateWindowsHostProcessPod, validateWindowsSecurityContextOptions in apis/core/validation, v1.36.
 */
import { type Causes, forbidden, notSupported, required } from "#model/objects/causes.ts"
import { type Format, invalidIf, optionalText } from "#model/objects/field-rules.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import { dnsLabel, dnsSubdomain } from "#model/objects/names.ts"
import type { Container, PodSpec } from "#model/objects/pod.ts"
import { containersOf, eachContainer } from "#model/objects/pod/roles.ts"

const isDomain = (domain: string): boolean =>
  /^[^\\/:*?"<>|.][^\\/:*?"<>|]{0,14}$/.test(domain) ||
  domain
    .toLowerCase()
    .split(".")
    .every((label) => dnsLabel(label).length === 0)

const userName: Format = (name) => {
  const [user = "", domain, ...more] = name.split("\\").toReversed()
  if (name === "") return ["runAsUserName cannot be an empty string"]
  if (/\p{Cc}/u.test(name)) return ["runAsUserName cannot contain control characters"]
  if (more.length > 0) return ["runAsUserName cannot contain more than one backslash"]
  if (domain !== undefined && domain.length >= 256)
    return ["runAsUserName's Domain length must be under 256 characters"]
  if (domain !== undefined && !isDomain(domain)) {
    return ["runAsUserName's Domain doesn't match the NetBios nor the DNS format"]
  }
  if (user === "") return ["runAsUserName's User cannot be empty"]
  if (user.length > 104) return ["runAsUserName's User length must not be longer than 104 characters"]
  if (/^[. ]+$/.test(user)) return ["runAsUserName's User cannot contain only periods or spaces"]
  return /["/:;|=,+*?<>@[\]]/.test(user)
    ? ["runAsUserName's User cannot contain the following characters: \"/\\:;|=,+*?<>@[]"]
    : []
}

const credentialSpec: Format = (text) => {
  if (text === "") return ["gmsaCredentialSpec cannot be an empty string"]
  return text.length > 64 * 1024 ? ["gmsaCredentialSpec size must be under 64 KiB"] : []
}

export const validateWindowsOptions = (
  options: Schemas["io.k8s.api.core.v1.WindowsSecurityContextOptions"],
  field: string
): Causes => [
  ...optionalText(`${field}.gmsaCredentialSpecName`, options.gmsaCredentialSpecName, dnsSubdomain),
  ...optionalText(`${field}.gmsaCredentialSpec`, options.gmsaCredentialSpec, credentialSpec),
  ...optionalText(`${field}.runAsUserName`, options.runAsUserName, userName)
]

export const validateHostProcesses = (spec: PodSpec, field: string): Causes => {
  const ofPod = spec.securityContext.windowsOptions?.hostProcess
  const isHostProcess = ({ securityContext }: Container): boolean =>
    securityContext?.windowsOptions?.hostProcess ?? ofPod ?? false
  const conflicts =
    ofPod === undefined
      ? []
      : eachContainer(spec, field, (container, at) =>
          invalidIf(
            isHostProcess(container) !== ofPod,
            `${at}.securityContext.windowsOptions.hostProcess`,
            !ofPod,
            `pod hostProcess value must be identical if both are specified, was ${ofPod}`
          )
        )
  if (!containersOf(spec).some(isHostProcess)) return conflicts
  return [
    ...conflicts,
    ...invalidIf(
      !containersOf(spec).every(isHostProcess),
      field,
      "",
      "If pod contains any hostProcess containers then all containers must be HostProcess containers"
    ),
    ...invalidIf(
      !spec.hostNetwork,
      `${field}.hostNetwork`,
      false,
      "hostNetwork must be true if pod contains any hostProcess containers"
    )
  ]
}

const linuxOnlySpec = ["hostUsers", "hostPID", "hostIPC", "shareProcessNamespace"]
const windowsContext = ["runAsNonRoot", "windowsOptions"]

const forbidInContexts = (spec: PodSpec, field: string, isWrong: (key: string) => boolean, detail: string): Causes => {
  const check = ({ securityContext = {} }: Container | PodSpec, at: string): Causes =>
    Object.keys(securityContext)
      .filter(isWrong)
      .map((key) => forbidden(`${at}.securityContext.${key}`, detail))
  return [...check(spec, field), ...eachContainer(spec, field, check)]
}

export const validateOperatingSystem = (spec: PodSpec, field: string): Causes => {
  const detail = "cannot be set for a windows pod"
  switch (spec.os?.name) {
    case undefined:
      return []
    case "":
      return [required(`${field}.os.name`)]
    case "linux":
      return forbidInContexts(
        spec,
        field,
        (key) => key === "windowsOptions",
        "windows options cannot be set for a linux pod"
      )
    case "windows":
      return [
        ...linuxOnlySpec.filter((key) => key in spec).map((key) => forbidden(`${field}.${key}`, detail)),
        ...forbidInContexts(spec, field, (key) => !windowsContext.includes(key), detail)
      ]
    default:
      return [notSupported(`${field}.os`, spec.os?.name, ["linux", "windows"])]
  }
}
