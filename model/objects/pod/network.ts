/**
 * Validates a pod's DNS settings, host names and host network. Source: validatePodDNSConfig, validatePodHostName,
 * validatePodHostNetworkDeps, ValidateHostAliases in apis/core/validation, v1.36.
 */
import { type Causes, required, tooLong } from "#model/objects/causes.ts"
import { eachItem, forbiddenIf, type Format, invalidIf, optionalText, requiredIf } from "#model/objects/field-rules.ts"
import { validateOldAddress } from "#model/objects/ip.ts"
import { dnsSubdomain } from "#model/objects/names.ts"
import type { PodSpec } from "#model/objects/pod.ts"

const searchPath: Format = (text) => {
  const name = text.replace(/\.$/, "")
  const isValid =
    name.length <= 253 && name.split(".").every((label) => /^_?[a-z0-9]([-_a-z0-9]*[a-z0-9])?$/.test(label))
  return isValid || text === "." ? [] : dnsSubdomain(name)
}

const validateDns = ({ dnsConfig, dnsPolicy }: PodSpec, field: string): Causes => {
  if (dnsConfig === undefined) {
    return requiredIf(dnsPolicy === "None", field, "must provide `dnsConfig` when `dnsPolicy` is None")
  }
  const { nameservers = [], options, searches = [] } = dnsConfig
  if (dnsPolicy === "None" && nameservers.length === 0) {
    return [required(`${field}.nameservers`, "must provide at least one DNS nameserver when `dnsPolicy` is None")]
  }
  return [
    ...invalidIf(nameservers.length > 3, `${field}.nameservers`, nameservers, "must not have more than 3 nameservers"),
    ...eachItem(nameservers, `${field}.nameservers`, validateOldAddress),
    ...invalidIf(searches.length > 32, `${field}.searches`, searches, "must not have more than 32 search paths"),
    ...invalidIf(
      searches.join(" ").length > 2048,
      `${field}.searches`,
      searches,
      "must not have more than 2048 characters (including spaces) in the search list"
    ),
    ...eachItem(searches, `${field}.searches`, (search, at) => optionalText(at, search, searchPath)),
    ...eachItem(options, `${field}.options`, ({ name }, at) => requiredIf(!name, at, "must not be empty"))
  ]
}

const validateOverride = ({ hostNetwork, hostnameOverride, setHostnameAsFQDN }: PodSpec, field: string): Causes => {
  if (hostnameOverride === undefined) return []
  return [
    ...forbiddenIf(setHostnameAsFQDN === true, field, "may not be specified when setHostnameAsFQDN is true"),
    ...forbiddenIf(hostNetwork === true, field, "may not be specified when hostNetwork is true"),
    ...(hostnameOverride.length > 64 ? [tooLong(field, 64)] : []),
    ...optionalText(field, hostnameOverride, dnsSubdomain)
  ]
}

const validateHostNetworkPorts = ({ containers }: PodSpec, field: string): Causes =>
  eachItem(containers, `${field}.containers`, ({ ports }, container) =>
    eachItem(ports, `${container}.ports`, ({ containerPort, hostPort = 0 }, at) =>
      invalidIf(
        hostPort !== 0 && hostPort !== containerPort,
        `${at}.hostPort`,
        hostPort,
        "must match `containerPort` when `hostNetwork` is true"
      )
    )
  )

export const validatePodNetwork = (spec: PodSpec, field: string): Causes => [
  ...(spec.hostNetwork ? validateHostNetworkPorts(spec, field) : []),
  ...validateDns(spec, `${field}.dnsConfig`),
  ...validateOverride(spec, `${field}.hostnameOverride`),
  ...eachItem(spec.hostAliases, `${field}.hostAliases`, ({ hostnames, ip }, alias) => [
    ...validateOldAddress(ip, `${alias}.ip`),
    ...eachItem(hostnames, `${alias}.hostnames`, (hostname, at) => optionalText(at, hostname, dnsSubdomain))
  ])
]
