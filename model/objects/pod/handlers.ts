/**
 * Validates probes and lifecycle hooks. Source: validateProbe, validateLifecycle, validateHandler and their callees in
 * kubernetes apis/core/validation/validation.go, v1.36.
 */
import { type Causes, each, forbidden, invalidValue, notNegative, oneOf, positive, required }
  from "#model/objects/causes.ts"
import type { Container } from "#model/objects/pod.ts"
import { portNum, portNumOrName } from "#model/objects/ports.ts"

type Probe = NonNullable<Container["livenessProbe"]>
type Hook = NonNullable<NonNullable<Container["lifecycle"]>["preStop"]>
type Handler = Pick<Probe, "exec" | "grpc" | "httpGet" | "tcpSocket"> & Pick<Hook, "sleep">

/** Source: IsHTTPHeaderName. */
const headerName = (name: string): ReadonlyArray<string> => /^[-A-Za-z0-9]+$/.test(name) ? []
  : ["a valid HTTP header must consist of alphanumeric characters or '-' (e.g. 'X-Header-Name', regex used for " +
    "validation is '[-A-Za-z0-9]+')"]

const validateGet = ({ httpHeaders = [], path = "", port, scheme }: NonNullable<Handler["httpGet"]>, field: string
): Causes => [
  ...(path === "" ? [required(`${field}.path`)] : []), ...portNumOrName(`${field}.port`, port),
  ...oneOf(`${field}.scheme`, scheme, ["HTTP", "HTTPS"]),
  ...httpHeaders.flatMap(({ name }) => each(`${field}.httpHeaders`, name, headerName(name)))
]
const validateOne = ({ exec, grpc, httpGet, sleep, tcpSocket }: Handler, grace_s: number, field: string): Causes => {
  if (exec !== undefined) return (exec.command ?? []).length === 0 ? [required(`${field}.exec.command`)] : []
  if (httpGet !== undefined) return validateGet(httpGet, `${field}.httpGet`)
  if (tcpSocket !== undefined) return portNumOrName(`${field}.tcpSocket.port`, tcpSocket.port)
  if (grpc !== undefined) return portNum(`${field}.grpc.port`, grpc.port)
  return sleep === undefined || (sleep.seconds >= 0 && sleep.seconds <= grace_s) ? []
    : [invalidValue(`${field}.sleep`, sleep.seconds,
      `must be non-negative and less than terminationGracePeriodSeconds (${grace_s})`)]
}

/** In Kubernetes' order of validation. The first one that is set counts. */
const kinds = ["exec", "httpGet", "tcpSocket", "grpc", "sleep"] as const
const validateHandler = (handler: Handler, grace_s: number, field: string): Causes => {
  const given = kinds.filter((one) => handler[one] !== undefined)
  if (given.length === 0) return [required(field, "must specify a handler type")]
  return [
    ...validateOne(handler, grace_s, field),
    ...given.slice(1).map((one) => forbidden(`${field}.${one}`, "may not specify more than 1 handler type"))
  ]
}

const counts = [
  "initialDelaySeconds", "timeoutSeconds", "periodSeconds", "successThreshold", "failureThreshold"
] as const
const validateProbe = (probe: Probe | undefined, field: string, isReadiness: boolean): Causes => {
  if (probe === undefined) return []
  const { successThreshold, terminationGracePeriodSeconds: grace_s } = probe
  const grace = `${field}.terminationGracePeriodSeconds`
  return [
    ...validateHandler(probe, Infinity, field),
    ...counts.flatMap((one) => notNegative(`${field}.${one}`, probe[one])),
    ...positive(grace, grace_s),
    ...(!isReadiness && successThreshold !== 1
      ? [invalidValue(`${field}.successThreshold`, successThreshold, "must be 1")] : []),
    ...(isReadiness && grace_s !== undefined
      ? [invalidValue(grace, grace_s, "must not be set for readinessProbes")] : [])
  ]
}

/** `grace_s`: the pod's grace period, which a sleep action may not exceed. */
export const validateHandlers = (container: Container, grace_s: number, field: string): Causes => {
  const { lifecycle: { postStart, preStop } = {}, livenessProbe, readinessProbe, startupProbe } = container
  return [
    ...(postStart === undefined ? [] : validateHandler(postStart, grace_s, `${field}.lifecycle.postStart`)),
    ...(preStop === undefined ? [] : validateHandler(preStop, grace_s, `${field}.lifecycle.preStop`)),
    ...validateProbe(livenessProbe, `${field}.livenessProbe`, false),
    ...validateProbe(readinessProbe, `${field}.readinessProbe`, true),
    ...validateProbe(startupProbe, `${field}.startupProbe`, false)
  ]
}
