/**
 * The validation of an Ingress's spec.
 * Source: kubernetes apis/networking/validation ValidateIngressSpec, v1.36.
 */
import { between, type Causes, each, invalidValue, oneOf, required, unfit } from "#model/objects/causes.ts"
import { parseAddress } from "#model/objects/ip.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import { dnsLabel, dnsSubdomain } from "#model/objects/names.ts"

type Backend = Schemas["io.k8s.api.networking.v1.IngressBackend"]
type Path = Schemas["io.k8s.api.networking.v1.HTTPIngressPath"]

const validateBackend = ({ resource, service }: Backend, field: string): Causes => {
  if (service === undefined) {
    return resource === undefined ? [invalidValue(field, "", "resource or service backend is required")] : []
  }
  if (resource !== undefined) return [invalidValue(field, "", "cannot set both resource and service backends")]
  const { name = "", number = 0 } = service.port ?? {}
  return [
    ...service.name === "" ? [required(`${field}.service.name`)]
      : each(`${field}.service.name`, service.name, dnsLabel(service.name)),
    ...name !== "" ? number === 0 ? [] : [invalidValue(field, "", "cannot set both port name & port number")]
      : number === 0 ? [required(field, "port name or number is required")]
        : between(`${field}.service.port.number`, number, 1, 65_535)
  ]
}

const validatePath = ({ backend, path = "", pathType }: Path, field: string): Causes => {
  if (pathType === undefined) return [required(`${field}.pathType`, "pathType must be specified")]
  const isFree = pathType === "ImplementationSpecific"
  const sequences = isFree ? [] : ["//", "/./", "/../", "%2f", "%2F"].filter((one) => path.includes(one))
  return [
    ...oneOf(`${field}.pathType`, pathType, ["Exact", "ImplementationSpecific", "Prefix"]),
    ...each(`${field}.path`, path, [...path.startsWith("/") || (isFree && path === "") ? []
      : ["must be an absolute path"], ...sequences.map((one) => `must not contain '${one}'`)]),
    ...validateBackend(backend, `${field}.backend`)
  ]
}

const validateHost = (host: string, field: string): Causes => each(field, host,
  parseAddress(host) === undefined ? dnsSubdomain(host.replace(/^\*\./, ""))
    : ["must be a DNS name, not an IP address"])

export const validateIngress = (
  { spec: { defaultBackend, rules = [], tls = [] } = {} }: Schemas["io.k8s.api.networking.v1.Ingress"]
): Causes => [
  ...defaultBackend !== undefined ? validateBackend(defaultBackend, "spec.defaultBackend")
    : rules.length === 0 ? [unfit("spec", "null: either `defaultBackend` or `rules` must be specified")] : [],
  ...rules.flatMap(({ host, http }, i) => [
    ...host === undefined ? [] : validateHost(host, `spec.rules[${i}].host`),
    ...http?.paths.length === 0 ? [required(`spec.rules[${i}].http.paths`)] : [],
    ...(http?.paths ?? []).flatMap((path, j) => validatePath(path, `spec.rules[${i}].http.paths[${j}]`))
  ]),
  ...tls.flatMap(({ hosts = [] }, i) => hosts.flatMap((host, j) =>
    each(`spec.tls[${i}].hosts[${j}]`, host, dnsSubdomain(host.replace(/^\*\./, "")))))
]
