/**
 * Validates a pod's containers. Source: validateContainers, validateInitContainers, validateContainerCommon and their
 * callees in kubernetes apis/core/validation/validation.go, v1.36.
 */
import { type Causes, duplicate, each, oneOf, required, tooMany } from "#model/objects/causes.ts"
import {
  duplicateIf,
  eachItem,
  forbiddenIf,
  invalidIf,
  isRepeated,
  requiredChoice,
  requiredIf,
  requiredText
} from "#model/objects/field-rules.ts"
import { dnsLabel } from "#model/objects/names.ts"
import { validateEnvironment } from "#model/objects/pod/environment.ts"
import { validateDevices, validateMounts } from "#model/objects/pod/mounts.ts"
import { validateResources } from "#model/objects/pod/resources.ts"
import { initsOf, isSidecar } from "#model/objects/pod/roles.ts"
import { validateContainerSecurity } from "#model/objects/pod/security.ts"
import { pullPolicies } from "#model/objects/pod/volumes.ts"
import { portName, portNum, protocols } from "#model/objects/ports.ts"
import type { Container, PodSpec } from "#model/objects/pod.ts"
import { validateHandlers } from "#model/objects/pod/handlers.ts"

type Port = NonNullable<Container["ports"]>[number]

const validatePort = (port: Port, field: string, earlier: ReadonlyArray<Port>): Causes => {
  const { containerPort, hostPort = 0, name = "", protocol = "" } = port
  const messages = name === "" ? [] : portName(name)
  return [
    ...each(`${field}.name`, name, messages),
    ...(name !== "" && messages.length === 0 && earlier.some((other) => other.name === name)
      ? [duplicate(`${field}.name`, name)]
      : []),
    ...(containerPort === 0 ? [required(`${field}.containerPort`)] : portNum(`${field}.containerPort`, containerPort)),
    ...(hostPort === 0 ? [] : portNum(`${field}.hostPort`, hostPort)),
    ...(protocol === "" ? [required(`${field}.protocol`)] : oneOf(`${field}.protocol`, protocol, protocols))
  ]
}

const validateResizePolicy = ({ resizePolicy = [] }: Container, spec: PodSpec, field: string): Causes =>
  eachItem(resizePolicy, field, ({ resourceName, restartPolicy }, at, i) => [
    ...duplicateIf(isRepeated(resizePolicy, i, "resourceName"), at, resourceName),
    ...requiredChoice(field, resourceName, ["cpu", "memory"]),
    ...requiredChoice(field, restartPolicy, ["NotRequired", "RestartContainer"]),
    ...invalidIf(
      spec.restartPolicy === "Never" && restartPolicy !== "NotRequired",
      field,
      restartPolicy,
      "must be 'NotRequired' when pod `restartPolicy` is 'Never'"
    )
  ])

const validateRestartRules = ({ restartPolicy, restartPolicyRules: rules = [] }: Container, field: string): Causes => [
  ...oneOf(`${field}.restartPolicy`, restartPolicy, ["Always", "Never", "OnFailure"]),
  ...(rules.length > 20 ? [tooMany(`${field}.restartPolicyRules`, rules.length, 20)] : []),
  ...eachItem(rules, `${field}.restartPolicyRules`, ({ action = "", exitCodes }, at) => {
    const count = exitCodes?.values?.length ?? 0
    return [
      ...oneOf(`${at}.action`, action, ["Restart", "RestartAllContainers"]),
      ...requiredIf(exitCodes === undefined, `${at}.exitCodes`, "must be specified"),
      ...oneOf(`${at}.exitCodes.operator`, exitCodes && (exitCodes.operator ?? ""), ["In", "NotIn"]),
      ...(count > 255 ? [tooMany(`${at}.exitCodes.values`, count, 255)] : [])
    ]
  })
]

/** The rules for containers of every role. */
export const validateCommon = (
  container: Container,
  spec: PodSpec,
  volumes: ReadonlySet<string>,
  field: string
): Causes => {
  const { image, imagePullPolicy, name, ports = [], resources, terminationMessagePolicy } = container
  return [
    ...requiredText(`${field}.name`, name, dnsLabel),
    ...requiredIf(image === "", `${field}.image`),
    ...oneOf(`${field}.terminationMessagePolicy`, terminationMessagePolicy, ["File", "FallbackToLogsOnError"]),
    ...ports.flatMap((port, i) => validatePort(port, `${field}.ports[${i}]`, ports.slice(0, i))),
    ...validateEnvironment(container, spec, field),
    ...validateMounts(container, volumes, `${field}.volumeMounts`),
    ...validateDevices(container, spec, volumes, `${field}.volumeDevices`),
    ...oneOf(`${field}.imagePullPolicy`, imagePullPolicy, pullPolicies),
    ...validateResources(resources, spec, `${field}.resources`),
    ...validateResizePolicy(container, spec, `${field}.resizePolicy`),
    ...validateContainerSecurity(container.securityContext, spec, `${field}.securityContext`),
    ...requiredIf(
      container.restartPolicy === undefined && container.restartPolicyRules !== undefined,
      `${field}.restartPolicy`,
      "must specify restartPolicy when restart rules are used"
    )
  ]
}

/** No two containers of a pod may use the same host port. */
const validateHostPorts = (containers: ReadonlyArray<Container>, field: string): Causes => {
  const taken = new Set<string>()
  return containers.flatMap(({ ports = [] }, i) =>
    ports.flatMap(({ hostIP = "", hostPort = 0, protocol = "" }, p) => {
      const key = `${protocol}/${hostIP}/${hostPort}`
      if (hostPort === 0) return []
      if (taken.has(key)) return [duplicate(`${field}[${i}].ports[${p}].hostPort`, key)]
      taken.add(key)
      return []
    })
  )
}

export const validateContainers = (spec: PodSpec, volumes: ReadonlySet<string>, field: string): Causes => [
  ...requiredIf(spec.containers.length === 0, field),
  ...eachItem(spec.containers, field, (container, at, i) => [
    ...validateCommon(container, spec, volumes, at),
    ...duplicateIf(isRepeated(spec.containers, i, "name"), `${at}.name`, container.name),
    ...validateHandlers(container, spec.terminationGracePeriodSeconds, at),
    ...validateRestartRules(container, at)
  ]),
  ...validateHostPorts(spec.containers, field)
]

const onlySidecars = "may not be set for init containers without restartPolicy=Always"
const forSidecars = ["lifecycle", "livenessProbe", "readinessProbe", "startupProbe"] as const

const validateNonSidecar = (container: Container, field: string): Causes => [
  ...forSidecars.flatMap((key) => forbiddenIf(container[key] !== undefined, `${field}.${key}`, onlySidecars)),
  ...eachItem(container.resizePolicy, `${field}.resizePolicy`, ({ restartPolicy }, at) =>
    invalidIf(
      restartPolicy === "RestartContainer",
      `${at}.restartPolicy`,
      restartPolicy,
      "must not be set to 'RestartContainer' for non-sidecar initContainers"
    )
  )
]

export const validateInitContainers = (spec: PodSpec, volumes: ReadonlySet<string>, field: string): Causes =>
  eachItem(spec.initContainers, field, (container, at, i) => {
    const others = [...spec.containers, ...initsOf(spec).slice(0, i)]
    return [
      ...validateCommon(container, spec, volumes, at),
      ...(container.restartPolicy === undefined ? [] : validateRestartRules(container, at)),
      ...duplicateIf(
        others.some(({ name }) => name === container.name),
        `${at}.name`,
        container.name
      ),
      ...validateHostPorts([container], field),
      ...(isSidecar(container)
        ? validateHandlers(container, spec.terminationGracePeriodSeconds, at)
        : validateNonSidecar(container, at))
    ]
  })
