/** Validates a container's environment. Source: ValidateEnv, ValidateEnvFrom in apis/core/validation, v1.36. */
import { type Causes, invalidValue } from "#model/objects/causes.ts"
import { dataKey } from "#model/objects/config-map.ts"
import {
  eachItem,
  type Format,
  ifPresent,
  invalidIf,
  notFound,
  optionalText,
  requiredText
} from "#model/objects/field-rules.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import { asPrefix, dnsLabel, dnsSubdomain } from "#model/objects/names.ts"
import type { Container, PodSpec } from "#model/objects/pod.ts"
import { environmentFields, validateFieldSelector, validateResourceSelector } from "#model/objects/pod/downward-api.ts"
import { withoutBacksteps } from "#model/objects/volume/paths.ts"

type Source = Schemas["io.k8s.api.core.v1.EnvVarSource"]
const onlyOne = "may not have more than one field specified at a time"

/** Source: IsRelaxedEnvVarName: printable ASCII without "=". */
const envName: Format = (name) =>
  /^[\x20-\x3c\x3e-\x7e]+$/.test(name)
    ? []
    : ["a valid environment variable name must consist only of printable ASCII characters other than '='"]

const validateKeySelector = ({ key, name = "" }: NonNullable<Source["secretKeyRef"]>, field: string): Causes => [
  ...optionalText(`${field}.name`, name, dnsSubdomain),
  ...requiredText(`${field}.key`, key, dataKey)
]

const validateFileKey = (
  { key, path, volumeName }: NonNullable<Source["fileKeyRef"]>,
  { volumes }: PodSpec,
  field: string
): Causes => {
  const volume = volumes?.find(({ name }) => name === volumeName)
  const at = `${field}.volumeName`
  return [
    ...requiredText(`${field}.key`, key, envName),
    ...requiredText(at, volumeName, dnsLabel),
    ...requiredText(`${field}.path`, path, withoutBacksteps),
    ...(volume === undefined
      ? [notFound(at, volumeName)]
      : invalidIf(!volume.emptyDir, at, volumeName, "referenced volume must be of type emptyDir"))
  ]
}

const validateSource = (source: Source, value: string, spec: PodSpec, field: string): Causes => {
  const count = Object.values(source).filter((selector) => selector !== undefined).length
  if (count === 0) {
    return [
      invalidValue(
        field,
        "",
        "must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef`, `secretKeyRef` or `fileKeyRef`"
      )
    ]
  }
  return [
    ...ifPresent(source.fieldRef, `${field}.fieldRef`, (ref, at) => validateFieldSelector(ref, at, environmentFields)),
    ...ifPresent(source.resourceFieldRef, `${field}.resourceFieldRef`, validateResourceSelector),
    ...ifPresent(source.configMapKeyRef, `${field}.configMapKeyRef`, validateKeySelector),
    ...ifPresent(source.secretKeyRef, `${field}.secretKeyRef`, validateKeySelector),
    ...ifPresent(source.fileKeyRef, `${field}.fileKeyRef`, (ref, at) => validateFileKey(ref, spec, at)),
    ...invalidIf(value !== "", field, "", "may not be specified when `value` is not empty"),
    ...invalidIf(value === "" && count > 1, field, "", onlyOne)
  ]
}

const validateReference = ({ name }: { readonly name?: string }, field: string): Causes =>
  requiredText(`${field}.name`, name, asPrefix(dnsSubdomain))

export const validateEnvironment = ({ env, envFrom }: Container, spec: PodSpec, field: string): Causes => [
  ...eachItem(env, `${field}.env`, ({ name, value = "", valueFrom }, at) => [
    ...requiredText(`${at}.name`, name, envName),
    ...(valueFrom === undefined ? [] : validateSource(valueFrom, value, spec, `${at}.valueFrom`))
  ]),
  ...eachItem(envFrom, `${field}.envFrom`, ({ configMapRef, prefix, secretRef }, at) => [
    ...optionalText(`${at}.prefix`, prefix, envName),
    ...ifPresent(configMapRef, `${at}.configMapRef`, validateReference),
    ...ifPresent(secretRef, `${at}.secretRef`, validateReference),
    ...invalidIf(
      !configMapRef && !secretRef,
      `${field}.envFrom`,
      "",
      "must specify one of: `configMapRef` or `secretRef`"
    ),
    ...invalidIf(configMapRef !== undefined && secretRef !== undefined, `${field}.envFrom`, "", onlyOne)
  ])
]
