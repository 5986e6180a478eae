/** The warnings about a valid pod or pod template. Source: kubernetes pkg/api/pod/warnings.go, v1.36. */
import { eachItem, ifPresent, isRepeated } from "#model/objects/field-rules.ts"
import type { Container, PodSpec, PodTemplate } from "#model/objects/pod.ts"
import { appArmorPrefix, podSeccomp, seccompPrefix } from "#model/objects/pod/annotations.ts"
import { containersOf, eachContainer } from "#model/objects/pod/roles.ts"
import {
  addressWarnings,
  claimSpecWarnings,
  deprecatedNodeLabels,
  fractionWarnings,
  keyWarnings,
  nodeLabelWarnings,
  nodeTermWarnings,
  sourceWarnings,
  warnIf,
  type Warnings
} from "#model/objects/warnings/fields.ts"

type Volume = NonNullable<PodSpec["volumes"]>[number]
type Port = NonNullable<Container["ports"]>[number] & { readonly field: string }
interface File {
  readonly path: string
  readonly source: string
}

const hard = "requiredDuringSchedulingIgnoredDuringExecution"
const soft = "preferredDuringSchedulingIgnoredDuringExecution"
const byteResources = ["memory", "ephemeral-storage"]

const selectorWarnings = ({ labelSelector }: { readonly labelSelector?: object }, field: string): Warnings =>
  warnIf(labelSelector === undefined, `${field}.labelSelector: a null labelSelector results in matching no pod`)

const affinityWarnings = (affinity: NonNullable<PodSpec["affinity"]>, field: string): Warnings => [
  ...eachItem(
    affinity.nodeAffinity?.[hard]?.nodeSelectorTerms,
    `${field}.nodeAffinity.${hard}.nodeSelectorTerms`,
    nodeTermWarnings
  ),
  ...eachItem(affinity.nodeAffinity?.[soft], `${field}.nodeAffinity.${soft}`, ({ preference }, at) =>
    nodeTermWarnings(preference, `${at}.preference`)
  ),
  ...(["podAffinity", "podAntiAffinity"] as const).flatMap((kind) => [
    ...eachItem(affinity[kind]?.[hard], `${field}.${kind}.${hard}`, selectorWarnings),
    ...eachItem(affinity[kind]?.[soft], `${field}.${kind}.${soft}`, ({ podAffinityTerm }, at) =>
      selectorWarnings(podAffinityTerm, `${at}.podAffinityTerm`)
    )
  ])
]

const filesOf = (source: string, items: ReadonlyArray<{ readonly path: string }> = []): ReadonlyArray<File> =>
  items.map(({ path }) => ({ path: path.endsWith("/") ? path.slice(0, -1) : path, source }))

const filesIn = ({ configMap, downwardAPI, projected, secret }: Volume): ReadonlyArray<File> => {
  if (configMap) return filesOf(`ConfigMap "${configMap.name}"`, configMap.items)
  if (secret) return filesOf(`Secret "${secret.secretName}"`, secret.items)
  if (downwardAPI) return filesOf("DownwardAPI", downwardAPI.items)
  return (projected?.sources ?? []).flatMap((source) => {
    if (source.serviceAccountToken) return filesOf("ServiceAccountToken", [source.serviceAccountToken])
    return source.secret
      ? filesOf(`Secret "${source.secret.name}"`, source.secret.items)
      : filesIn({ name: "", ...source })
  })
}

const volumeWarnings = (volume: Volume, field: string): Warnings => {
  const { ephemeral, name, projected } = volume
  const files = filesIn(volume)
  const describe = ({ path, source }: File): string => (projected ? `"${path}" (${source})` : `"${path}"`)
  return [
    ...sourceWarnings(volume, field),
    ...ifPresent(
      ephemeral?.volumeClaimTemplate?.spec,
      `${field}.ephemeral.volumeClaimTemplate.spec`,
      claimSpecWarnings
    ),
    ...warnIf(
      projected?.sources?.some((source) => Object.keys(source).length === 0),
      `volume "${name}" (Projected) has no sources provided`
    ),
    ...files.flatMap((file, i) =>
      files
        .slice(0, i)
        .filter(({ path }) => `${path}/`.startsWith(`${file.path}/`) || file.path.startsWith(`${path}/`))
        .map(
          (other) =>
            `volume "${name}" (${projected ? "Projected" : file.source}): overlapping paths: ` +
            `${describe(file)} with ${describe(other)}`
        )
    )
  ]
}

const containerWarnings = ({ env = [], resources }: Container, field: string): Warnings => [
  ...fractionWarnings(resources.limits, `${field}.resources.limits`, byteResources),
  ...fractionWarnings(resources.requests, `${field}.resources.requests`, byteResources),
  ...eachItem(env, `${field}.env`, ({ name, value = "" }, at, i) => {
    const extendsPrevious = value.includes(`$(${name})`) && value !== `$(${name})`
    return warnIf(
      isRepeated(env, i, "name") && !extendsPrevious,
      `${at}: hides previous definition of "${name}", which may be dropped when using apply`
    )
  })
]

const conflictOf = (port: Port, other: Port): string | undefined => {
  if (port.containerPort !== other.containerPort || port.protocol !== other.protocol) return undefined
  if (port.hostIP === other.hostIP && port.hostPort === other.hostPort) return "duplicate"
  if (!port.hostPort || !other.hostPort) return "overlapping"
  return port.hostPort === other.hostPort && !port.hostIP !== !other.hostIP ? "dangerously ambiguous" : undefined
}

const portWarnings = (port: Port, index: number, all: ReadonlyArray<Port>): Warnings => {
  const { containerPort, field, hostIP, hostPort, name = "", protocol } = port
  const earlier = all.slice(0, index)
  const namesake = earlier.find((other) => other.name === name)?.field
  return [
    ...warnIf(
      hostIP && !hostPort,
      `${field}: hostIP set without hostPort: ` +
        `{Name:${name} HostPort:0 ContainerPort:${containerPort} Protocol:${protocol} HostIP:${hostIP}}`
    ),
    ...earlier
      .filter((other) => conflictOf(port, other))
      .map((other) => `${field}: ${conflictOf(port, other)} port definition with ${other.field}`),
    ...warnIf(
      namesake,
      `${field}: duplicate port name "${name}" with ${namesake}, ` +
        `services and probes that select ports by name will use ${namesake}`
    )
  ]
}

const deprecatedAnnotations = (spec: PodSpec): ReadonlyMap<string, string> => {
  const seccomp = 'non-functional in v1.27+; use the "seccompProfile" field instead'
  const sysctls = 'non-functional in v1.11+; use the "sysctls" field instead'
  const messages = new Map([
    [
      "scheduler.alpha.kubernetes.io/critical-pod",
      'non-functional in v1.16+; use the "priorityClassName" field instead'
    ],
    ["security.alpha.kubernetes.io/sysctls", sysctls],
    ["security.alpha.kubernetes.io/unsafe-sysctls", sysctls]
  ])
  if (!spec.securityContext.seccompProfile) messages.set(podSeccomp, seccomp)
  for (const { name, securityContext } of containersOf(spec)) {
    if (!securityContext?.seccompProfile) messages.set(seccompPrefix + name, seccomp)
    if (securityContext?.appArmorProfile ?? spec.securityContext.appArmorProfile) continue
    messages.set(appArmorPrefix + name, 'deprecated since v1.30; use the "appArmorProfile" field instead')
  }
  return messages
}

/** `prefix` is the template's path with a final dot, or "" for a pod. */
export const podWarnings = ({ metadata, spec }: PodTemplate, prefix: string): Warnings => {
  const { hostAliases = [], imagePullSecrets = [] } = spec
  const field = `${prefix}spec`
  const ports = eachContainer(spec, field, (container, at) =>
    eachItem(container.ports, `${at}.ports`, (port, portField) => [{ ...port, field: portField }])
  )
  return [
    ...keyWarnings(spec.nodeSelector, `${field}.nodeSelector`, deprecatedNodeLabels),
    ...ifPresent(spec.affinity, `${field}.affinity`, affinityWarnings),
    ...eachItem(spec.topologySpreadConstraints, `${field}.topologySpreadConstraints`, (constraint, at) => [
      ...nodeLabelWarnings(constraint.topologyKey, `${at}.topologyKey`),
      ...selectorWarnings(constraint, at)
    ]),
    ...ifPresent(metadata.annotations, `${prefix}metadata.annotations`, (annotations, at) =>
      keyWarnings(annotations, at, deprecatedAnnotations(spec))
    ),
    ...eachItem(spec.volumes, `${field}.volumes`, volumeWarnings),
    ...eachItem(hostAliases, `${field}.hostAliases`, ({ ip }, at, i) => [
      ...warnIf(isRepeated(hostAliases, i, "ip"), `${at}.ip: duplicate ip "${ip}"`),
      ...addressWarnings(ip, `${at}.ip`)
    ]),
    ...eachItem(imagePullSecrets, `${field}.imagePullSecrets`, ({ name = "" }, at, i) => [
      ...warnIf(isRepeated(imagePullSecrets, i, "name"), `${at}.name: duplicate name "${name}"`),
      ...warnIf(name === "", `${at}.name: invalid empty name ""`)
    ]),
    ...fractionWarnings(spec.overhead, `${field}.overhead`, byteResources),
    ...eachContainer(spec, field, containerWarnings),
    ...ports.flatMap(portWarnings),
    ...warnIf(
      spec.terminationGracePeriodSeconds < 0,
      `${field}.terminationGracePeriodSeconds: must be >= 0; negative values are invalid and will be treated as 1`
    ),
    ...eachItem(spec.dnsConfig?.nameservers, `${field}.dnsConfig.nameservers`, addressWarnings)
  ]
}
