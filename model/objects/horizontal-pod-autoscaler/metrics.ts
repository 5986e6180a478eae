/** Validates the metrics of a HorizontalPodAutoscaler. Source: kubernetes apis/autoscaling/validation, v1.36. */
import { type Causes, oneOf, positive } from "#model/objects/causes.ts"
import { forbiddenIf, invalidIf, optionalText, requiredIf, requiredText } from "#model/objects/field-rules.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import { dnsLabel, pathSegment } from "#model/objects/names.ts"
import { quantity } from "#model/objects/quantity.ts"
import { containerResource } from "#model/objects/resource-names.ts"

type Metric = Schemas["io.k8s.api.autoscaling.v2.MetricSpec"]
type Sources = Required<Omit<Metric, "type">>

export const validateObjectReference = (
  { apiVersion = "", kind, name }: Sources["object"]["describedObject"],
  field: string
): Causes => [
  ...requiredText(`${field}.kind`, kind, pathSegment),
  ...requiredText(`${field}.name`, name, pathSegment),
  ...invalidIf(
    apiVersion.split("/").length > 2,
    `${field}.apiVersion`,
    apiVersion,
    `unexpected GroupVersion string: ${apiVersion}`
  )
]

const validateTarget = (target: Sources["pods"]["target"], field: string): Causes => [
  ...invalidIf(
    !["Utilization", "Value", "AverageValue"].includes(target.type),
    `${field}.type`,
    target.type,
    "must be either Utilization, Value, or AverageValue"
  ),
  ...(["value", "averageValue"] as const).flatMap((key) =>
    invalidIf(quantity(`${target[key] ?? 1}`) <= 0, `${field}.${key}`, target[key], "must be positive")
  ),
  ...positive(`${field}.averageUtilization`, target.averageUtilization)
]

const validateCustom = ({ metric, target }: Sources["pods"], field: string): Causes => [
  ...requiredText(`${field}.metric.name`, metric.name, pathSegment, "must specify a metric name"),
  ...validateTarget(target, `${field}.target`)
]

const validateResource = ({ name, target }: Sources["resource"], field: string): Causes => [
  ...requiredIf(name === "", `${field}.name`, "must specify a resource name"),
  ...validateTarget(target, `${field}.target`),
  ...requiredIf(
    (target.averageUtilization ?? target.averageValue) === undefined,
    `${field}.target.averageUtilization`,
    "must set either a target raw value or a target utilization"
  ),
  ...forbiddenIf(
    target.averageUtilization !== undefined && target.averageValue !== undefined,
    `${field}.target.averageValue`,
    "may not set both a target raw value and a target utilization"
  )
]

/** Kubernetes validates only the first source that is set, in this order. */
const sources: { readonly [K in keyof Sources]: (source: Sources[K], field: string) => Causes } = {
  object: (source, field) => [
    ...validateObjectReference(source.describedObject, `${field}.describedObject`),
    ...validateCustom(source, field),
    ...requiredIf(
      (source.target.value ?? source.target.averageValue) === undefined,
      `${field}.target.averageValue`,
      "must set either a target value or averageValue"
    )
  ],
  external: (source, field) => [
    ...validateCustom(source, field),
    ...requiredIf(
      (source.target.value ?? source.target.averageValue) === undefined,
      `${field}.target.averageValue`,
      "must set either a target value for metric or a per-pod target"
    ),
    ...forbiddenIf(
      source.target.value !== undefined && source.target.averageValue !== undefined,
      `${field}.target.value`,
      "may not set both a target value for metric and a per-pod target"
    )
  ],
  pods: (source, field) => [
    ...validateCustom(source, field),
    ...requiredIf(
      source.target.averageValue === undefined,
      `${field}.target.averageValue`,
      "must specify a positive target averageValue"
    )
  ],
  resource: validateResource,
  containerResource: (source, field) => [
    ...optionalText(`${field}.name`, source.name || undefined, containerResource),
    ...requiredText(`${field}.container`, source.container, dnsLabel, "must specify a container"),
    ...validateResource(source, field)
  ]
}
const keys = Object.keys(sources) as ReadonlyArray<keyof Sources>
const typeOf = (key: string): string => key[0]!.toUpperCase() + key.slice(1)

export const validateMetric = (metric: Metric, field: string): Causes => {
  const given = keys.filter((key) => metric[key] !== undefined)
  const expected = keys.find((key) => typeOf(key) === metric.type)
  return [
    ...oneOf(`${field}.type`, metric.type, keys.map(typeOf).toSorted()),
    ...given.slice(0, 1).flatMap((key) => sources[key](metric[key] as never, `${field}.${key}`)),
    ...requiredIf(
      expected !== undefined && !given.includes(expected),
      `${field}.${expected}`,
      "must populate information for the given metric source"
    ),
    ...given.flatMap((key) =>
      forbiddenIf(given.length > 1 && key !== expected, `${field}.${key}`, "must populate the given metric source only")
    )
  ]
}
