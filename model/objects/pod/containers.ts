/**
 * Validates a pod's containers. Source: validateContainers, validateInitContainers, validateContainerCommon and their
 * callees in kubernetes apis/core/validation/validation.go, v1.36.
 *
 * Deviates: A container's security context, resize policy, sub-paths and devices are not validated.
 */
import { type Causes, duplicate, each, forbidden, invalidValue, notSupported, oneOf, required }
  from "#model/objects/causes.ts"
import { dnsLabel } from "#model/objects/names.ts"
import { ownValue } from "#model/objects/own.ts"
import { portName, portNum, protocols } from "#model/objects/ports.ts"
import type { Container, PodSpec } from "#model/objects/pod.ts"
import { validateHandlers } from "#model/objects/pod/handlers.ts"
import { quantity } from "#model/objects/quantity.ts"
import { containerResource, isExtended, mayOvercommit } from "#model/objects/resource-names.ts"

type Port = NonNullable<Container["ports"]>[number]
type EnvVar = NonNullable<Container["env"]>[number]

const validatePort = (port: Port, field: string, earlier: ReadonlyArray<Port>): Causes => {
  const { containerPort, hostPort = 0, name = "", protocol = "" } = port
  const messages = name === "" ? [] : portName(name)
  return [
    ...each(`${field}.name`, name, messages),
    ...(name !== "" && messages.length === 0 && earlier.some((other) => other.name === name)
      ? [duplicate(`${field}.name`, name)] : []),
    ...(containerPort === 0 ? [required(`${field}.containerPort`)] : portNum(`${field}.containerPort`, containerPort)),
    ...(hostPort === 0 ? [] : portNum(`${field}.hostPort`, hostPort)),
    ...(protocol === "" ? [required(`${field}.protocol`)] : oneOf(`${field}.protocol`, protocol, protocols))
  ]
}

/** Source: IsRelaxedEnvVarName: printable ASCII without "=". */
const envName = (name: string): ReadonlyArray<string> => /^[\x20-\x3c\x3e-\x7e]+$/.test(name) ? []
  : ["a valid environment variable name must consist only of printable ASCII characters other than '='"]

const validateEnv = ({ name, value = "", valueFrom }: EnvVar, field: string): Causes => {
  const sources = valueFrom === undefined ? 0 : Object.values(valueFrom).filter((one) => one !== undefined).length
  const from = `${field}.valueFrom`
  return [
    ...(name === "" ? [required(`${field}.name`)] : each(`${field}.name`, name, envName(name))),
    ...(valueFrom === undefined ? []
      : sources === 0 ? [invalidValue(from, "",
        "must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef`, `secretKeyRef` or `fileKeyRef`")]
      : value !== "" ? [invalidValue(from, "", "may not be specified when `value` is not empty")]
      : sources > 1 ? [invalidValue(from, "", "may not have more than one field specified at a time")] : [])
  ]
}

const validateMounts = (mounts: Container["volumeMounts"] = [], volumes: ReadonlySet<string>, field: string): Causes =>
  mounts.flatMap(({ mountPath, name }, i) => [
    ...(name === "" ? [required(`${field}[${i}].name`)] : []),
    ...(volumes.has(name) ? []
      : [{ reason: "FieldValueNotFound", message: `Not found: "${name}"`, field: `${field}[${i}].name` }]),
    ...(mountPath === "" ? [required(`${field}[${i}].mountPath`)] : []),
    ...(mounts.slice(0, i).some((other) => other.mountPath === mountPath)
      ? [invalidValue(`${field}[${i}].mountPath`, mountPath, "must be unique")] : [])
  ])

const validateAmounts = (amounts: Readonly<Record<string, string>>, field: string): Causes =>
  Object.entries(amounts).flatMap(([name, text]) => {
    const at = `${field}[${name}]`
    const messages = containerResource(name)
    if (messages.length > 0) return each(at, name, messages)
    if (quantity(text) < 0) return [invalidValue(at, text, "must be greater than or equal to 0")]
    return isExtended(name) && !Number.isInteger(quantity(text)) ? [invalidValue(at, text, "must be an integer")] : []
  })

const validateResources = ({ limits = {}, requests = {} }: Container["resources"], field: string): Causes => [
  ...validateAmounts(limits, `${field}.limits`), ...validateAmounts(requests, `${field}.requests`),
  ...Object.entries(requests).flatMap(([name, text]) => {
    const limit = ownValue(limits, name)
    if (limit === undefined) {
      return mayOvercommit(name) ? []
        : [required(`${field}.limits`, "Limit must be set for non overcommitable resources")]
    }
    if (!mayOvercommit(name) && quantity(text) !== quantity(limit)) {
      return [invalidValue(`${field}.requests`, text, `must be equal to ${name} limit of ${limit}`)]
    }
    return quantity(text) > quantity(limit)
      ? [invalidValue(`${field}.requests`, text, `must be less than or equal to ${name} limit of ${limit}`)] : []
  })
]

const pullPolicies = ["Always", "IfNotPresent", "Never"]

const validateCommon = (container: Container, volumes: ReadonlySet<string>, field: string): Causes => {
  const { env = [], image, imagePullPolicy, name, ports = [], resources, terminationMessagePolicy } = container
  return [
    ...(name === "" ? [required(`${field}.name`)] : each(`${field}.name`, name, dnsLabel(name))),
    ...(image === "" ? [required(`${field}.image`)] : []),
    ...oneOf(`${field}.terminationMessagePolicy`, terminationMessagePolicy, ["File", "FallbackToLogsOnError"]),
    ...ports.flatMap((port, i) => validatePort(port, `${field}.ports[${i}]`, ports.slice(0, i))),
    ...env.flatMap((one, i) => validateEnv(one, `${field}.env[${i}]`)),
    ...validateMounts(container.volumeMounts, volumes, `${field}.volumeMounts`),
    ...oneOf(`${field}.imagePullPolicy`, imagePullPolicy, pullPolicies),
    ...validateResources(resources, `${field}.resources`)
  ]
}

/** No two containers of a pod may use the same host port. */
const validateHostPorts = (containers: ReadonlyArray<Container>, field: string): Causes => {
  const taken = new Set<string>()
  return containers.flatMap(({ ports = [] }, i) => ports.flatMap(({ hostIP = "", hostPort = 0, protocol = "" }, p) => {
    const key = `${protocol}/${hostIP}/${hostPort}`
    if (hostPort === 0) return []
    if (taken.has(key)) return [duplicate(`${field}[${i}].ports[${p}].hostPort`, key)]
    taken.add(key)
    return []
  }))
}

export const validateContainers = (
  { containers, terminationGracePeriodSeconds: grace_s }: PodSpec, volumes: ReadonlySet<string>, field: string
): Causes => containers.length === 0 ? [required(field)] : [
  ...containers.flatMap((container, i) => [
    ...validateCommon(container, volumes, `${field}[${i}]`),
    ...(containers.slice(0, i).some(({ name }) => name === container.name)
      ? [duplicate(`${field}[${i}].name`, container.name)] : []),
    ...validateHandlers(container, grace_s, `${field}[${i}]`)
  ]),
  ...validateHostPorts(containers, field)
]

const onlySidecars = "may not be set for init containers without restartPolicy=Always"
const forSidecars = ["lifecycle", "livenessProbe", "readinessProbe", "startupProbe"] as const

export const validateInitContainers = (
  { containers, initContainers = [], terminationGracePeriodSeconds: grace_s }: PodSpec, volumes: ReadonlySet<string>,
  field: string
): Causes => initContainers.flatMap((container, i) => {
  const at = `${field}[${i}]`
  const others = [...containers, ...initContainers.slice(0, i)]
  return [
    ...validateCommon(container, volumes, at),
    ...(container.restartPolicy === undefined || container.restartPolicy === "Always" ? []
      : [notSupported(`${at}.restartPolicy`, container.restartPolicy, ["Always"])]),
    ...(others.some(({ name }) => name === container.name) ? [duplicate(`${at}.name`, container.name)] : []),
    ...(container.restartPolicy === "Always" ? validateHandlers(container, grace_s, at)
      : forSidecars.filter((one) => container[one] !== undefined).map((one) => forbidden(`${at}.${one}`, onlySidecars)))
  ]
})
