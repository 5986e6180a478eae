/**
 * The validation of Ingresses and IngressClasses.
 * Source: kubernetes apis/networking/validation ValidateIngressSpec, v1.36.
 */
import { type Causes, each, invalidValue, oneOf, required, tooLong, unfit } from "#model/objects/causes.ts"
import {
  eachItem,
  forbiddenIf,
  ifPresent,
  invalidIf,
  optionalText,
  requiredText,
  unchanged
} from "#model/objects/field-rules.ts"
import { parseAddress } from "#model/objects/ip.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import { dnsLabel, dnsSubdomain, domainPrefixedPath, pathSegment } from "#model/objects/names.ts"
import { portName, portNum } from "#model/objects/ports.ts"

type Backend = Schemas["io.k8s.api.networking.v1.IngressBackend"]
type Path = Schemas["io.k8s.api.networking.v1.HTTPIngressPath"]
type Ingress = Schemas["io.k8s.api.networking.v1.Ingress"]
type IngressClass = Schemas["io.k8s.api.networking.v1.IngressClass"]
type ClassParameters = Schemas["io.k8s.api.networking.v1.IngressClassParametersReference"]

export const ingressClassAnnotation = "kubernetes.io/ingress.class"

const validateReference = ({ apiGroup, kind, name }: NonNullable<Backend["resource"]>, field: string): Causes => [
  ...optionalText(`${field}.apiGroup`, apiGroup, dnsSubdomain),
  ...requiredText(`${field}.kind`, kind, pathSegment),
  ...requiredText(`${field}.name`, name, pathSegment)
]

const validateServicePort = ({ service }: Backend, field: string): Causes => {
  const { name = "", number = 0 } = service?.port ?? {}
  if (name !== "" && number !== 0) return [invalidValue(field, "", "cannot set both port name & port number")]
  if (name !== "") return optionalText(`${field}.service.port.name`, name, portName)
  return number === 0
    ? [required(field, "port name or number is required")]
    : portNum(`${field}.service.port.number`, number)
}

const validateBackend = ({ resource, service }: Backend, field: string): Causes => {
  if (service === undefined) {
    return resource === undefined
      ? [invalidValue(field, "", "resource or service backend is required")]
      : validateReference(resource, `${field}.resource`)
  }
  if (resource !== undefined) return [invalidValue(field, "", "cannot set both resource and service backends")]
  return [...requiredText(`${field}.service.name`, service.name, dnsLabel), ...validateServicePort({ service }, field)]
}

const validatePath = ({ backend, path = "", pathType }: Path, field: string): Causes => {
  if (pathType === undefined) return [required(`${field}.pathType`, "pathType must be specified")]
  const isFree = pathType === "ImplementationSpecific"
  const sequences = isFree ? [] : ["//", "/./", "/../", "%2f", "%2F"].filter((one) => path.includes(one))
  return [
    ...oneOf(`${field}.pathType`, pathType, ["Exact", "ImplementationSpecific", "Prefix"]),
    ...each(`${field}.path`, path, [
      ...(path.startsWith("/") || (isFree && path === "") ? [] : ["must be an absolute path"]),
      ...sequences.map((one) => `must not contain '${one}'`)
    ]),
    ...["/..", "/."].flatMap((suffix) =>
      invalidIf(!isFree && path.endsWith(suffix), `${field}.path`, path, `cannot end with '${suffix}'`)
    ),
    ...validateBackend(backend, `${field}.backend`)
  ]
}

const validateHost = (host: string, field: string): Causes =>
  each(
    field,
    host,
    parseAddress(host) === undefined
      ? dnsSubdomain(host.replace(/^\*\./, ""))
      : ["must be a DNS name, not an IP address"]
  )

const validateSpec = ({ spec: { defaultBackend, ingressClassName, rules = [], tls = [] } = {} }: Ingress): Causes => [
  ...(defaultBackend !== undefined
    ? validateBackend(defaultBackend, "spec.defaultBackend")
    : rules.length === 0
      ? [unfit("spec", "null: either `defaultBackend` or `rules` must be specified")]
      : []),
  ...rules.flatMap(({ host, http }, i) => [
    ...(host === undefined ? [] : validateHost(host, `spec.rules[${i}].host`)),
    ...(http?.paths.length === 0 ? [required(`spec.rules[${i}].http.paths`)] : []),
    ...(http?.paths ?? []).flatMap((path, j) => validatePath(path, `spec.rules[${i}].http.paths[${j}]`))
  ]),
  ...tls.flatMap(({ hosts = [] }, i) =>
    hosts.flatMap((host, j) => each(`spec.tls[${i}].hosts[${j}]`, host, dnsSubdomain(host.replace(/^\*\./, ""))))
  ),
  ...eachItem(tls, "spec.tls", ({ secretName }, at) => optionalText(`${at}.secretName`, secretName, dnsSubdomain)),
  ...optionalText("spec.ingressClassName", ingressClassName, dnsSubdomain)
]

export const validateIngress = (ingress: Ingress, existing?: Ingress): Causes => {
  const annotated = ingress.metadata?.annotations?.[ingressClassAnnotation]
  const className = ingress.spec?.ingressClassName ?? annotated
  return [
    ...validateSpec(ingress),
    ...invalidIf(
      existing === undefined && annotated !== undefined && annotated !== className,
      `annotations.${ingressClassAnnotation}`,
      annotated,
      "must match `ingressClassName` when both are specified"
    )
  ]
}

export const defaultIngressClass = (given: IngressClass): IngressClass =>
  given.spec?.parameters === undefined
    ? given
    : { ...given, spec: { ...given.spec, parameters: { scope: "Cluster", ...given.spec.parameters } } }

const validateScope = ({ namespace, scope }: ClassParameters, field: string): Causes => {
  const detail = `\`parameters.scope\` is set to '${scope}'`
  if (scope === "Namespace") return requiredText(`${field}.namespace`, namespace, dnsLabel, detail)
  if (scope === "Cluster") return forbiddenIf(namespace !== undefined, `${field}.namespace`, detail)
  return oneOf(`${field}.scope`, scope, ["Cluster", "Namespace"])
}

export const validateIngressClass = (given: IngressClass, existing: IngressClass = given): Causes => {
  const { controller = "", parameters } = given.spec ?? {}
  return [
    ...unchanged("spec.controller", controller, existing.spec?.controller ?? ""),
    ...(controller.length > 250 ? [tooLong("spec.controller", 250)] : []),
    ...requiredText("spec.controller", controller, domainPrefixedPath),
    ...ifPresent(parameters, "spec.parameters", validateReference),
    ...ifPresent(parameters, "spec.parameters", validateScope)
  ]
}
