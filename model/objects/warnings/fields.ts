/**
 * The warnings about fields that several kinds have. Source: kubernetes pkg/api/{node,persistentvolumeclaim}, v1.36.
 */
import { betaNodeLabels } from "#model/objects/beta-node-labels.ts"
import { eachItem } from "#model/objects/field-rules.ts"
import { parseAddress, showAddress } from "#model/objects/ip.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import { labelValue } from "#model/objects/names.ts"
import type { NodeSelectorTerm } from "#model/objects/pod.ts"
import { quantity } from "#model/objects/quantity.ts"

export type Warnings = ReadonlyArray<string>
type Amounts = Readonly<Record<string, string | number>>

export const warnIf = (applies: unknown, warning: string): Warnings => (applies ? [warning] : [])

export const deprecatedNodeLabels: ReadonlyMap<string, string> = new Map([
  ...[...betaNodeLabels].map(
    ([key, { since, successor }]) => [key, `deprecated since ${since}; use "${successor}" instead`] as const
  ),
  ["app.kubernetes.io/created-by", "deprecated since v1.9"],
  ["scheduler.alpha.kubernetes.io/preferAvoidPods", "deprecated since v1.22; use Taints and Tolerations instead"],
  ["node-role.kubernetes.io/master", 'use "node-role.kubernetes.io/control-plane" instead']
])

/** A warning for each key of the map that has a message. */
export const keyWarnings = (map: object | undefined, field: string, messages: ReadonlyMap<string, string>): Warnings =>
  Object.keys(map ?? {})
    .filter((key) => messages.has(key))
    .map((key) => `${field}[${key}]: ${messages.get(key)}`)

export const nodeLabelWarnings = (key: string, field: string): Warnings =>
  warnIf(deprecatedNodeLabels.has(key), `${field}: ${key} is ${deprecatedNodeLabels.get(key)}`)

export const nodeTermWarnings = ({ matchExpressions }: NodeSelectorTerm, field: string): Warnings =>
  eachItem(matchExpressions, `${field}.matchExpressions`, ({ key, values }, expression) => [
    ...nodeLabelWarnings(key, `${expression}.key`),
    ...eachItem(values, `${expression}.values`, (value, at) =>
      labelValue(value).map((message) => `${at}: ${value} is invalid, ${message}`)
    )
  ])

export const fractionWarnings = (amounts: Amounts | undefined, field: string, names: ReadonlyArray<string>): Warnings =>
  names
    .filter((name) => !Number.isInteger(quantity(`${amounts?.[name] ?? 0}`)))
    .map((name) => `${field}[${name}]: fractional byte value "${amounts![name]}" is invalid, must be an integer`)

export const claimSpecWarnings = (
  { resources }: Schemas["io.k8s.api.core.v1.PersistentVolumeClaimSpec"],
  field: string
): Warnings =>
  (["requests", "limits"] as const).flatMap((part) =>
    fractionWarnings(resources?.[part], `${field}.resources.${part}`, ["storage"])
  )

export const addressWarnings = (text: string, field: string): Warnings => {
  const address = parseAddress(text)
  if (address === undefined || showAddress(address) === text) return []
  return [`${field}: IPv6 address "${text}" should be in RFC 5952 canonical format ("${showAddress(address)}")`]
}

const removedSources: ReadonlyMap<string, string> = new Map(
  Object.entries({
    photonPersistentDisk: "v1.11, non-functional in v1.16+",
    gitRepo: "v1.11, and disabled by default in v1.33+",
    scaleIO: "v1.16, non-functional in v1.22+",
    flocker: "v1.22, non-functional in v1.25+",
    storageos: "v1.22, non-functional in v1.25+",
    quobyte: "v1.22, non-functional in v1.25+",
    glusterfs: "v1.25, non-functional in v1.26+",
    cephfs: "v1.28, non-functional in v1.31+",
    rbd: "v1.28, non-functional in v1.31+"
  })
)

export const sourceWarnings = (volume: object, field: string): Warnings =>
  Object.keys(volume)
    .filter((key) => removedSources.has(key))
    .map((key) => `${field}.${key.replace("storageos", "storageOS")}: deprecated in ${removedSources.get(key)}`)
