/**
 * The defaults and validation of APIServices.
 * Source: kube-aggregator pkg/apis/apiregistration {v1/defaults.go,validation}, v0.36.
 */
import type { Causes } from "#model/objects/causes.ts"
import { checkLabel } from "#model/objects/definition/names.ts"
import { invalidIf, optionalText, requiredFields, requiredIf } from "#model/objects/field-rules.ts"
import type { ObjectMeta } from "#model/objects/metadata.ts"
import { dnsSubdomain } from "#model/objects/names.ts"

interface Spec {
  readonly group?: string
  readonly version?: string
  readonly groupPriorityMinimum?: number
  readonly versionPriority?: number
  readonly caBundle?: string
  readonly insecureSkipTLSVerify?: boolean
  readonly service?: { readonly namespace?: string; readonly name?: string; readonly port?: number }
}
interface ApiService {
  readonly metadata: ObjectMeta
  readonly spec?: Spec
}

export const defaultApiService = (given: ApiService): ApiService => {
  const service = given.spec?.service
  if (service === undefined) return given
  return { ...given, spec: { ...given.spec, service: { ...service, port: service.port ?? 443 } } }
}

const validatePriority = (field: string, most: number, value = 0): Causes =>
  invalidIf(value <= 0 || value > most, field, value, `must be positive and less than ${most}`)

const validateBackend = ({ caBundle = "", insecureSkipTLSVerify: isInsecure = false, service }: Spec): Causes => {
  const insecure = "spec.insecureSkipTLSVerify"
  if (service === undefined) {
    const size = `${Math.floor((caBundle.replaceAll("=", "").length * 3) / 4)} bytes`
    return [
      ...invalidIf(caBundle !== "", "spec.caBundle", size, "local APIServices may not have a caBundle"),
      ...invalidIf(isInsecure, insecure, true, "local APIServices may not have insecureSkipTLSVerify")
    ]
  }
  const { port = 0 } = service
  const portRule = "port is not valid: must be between 1 and 65535, inclusive"
  return [
    ...requiredFields(service, "spec.service", "namespace", "name"),
    ...invalidIf(port < 1 || port > 65_535, "spec.service.port", port, portRule),
    ...invalidIf(isInsecure && caBundle !== "", insecure, true, "may not be true if caBundle is present")
  ]
}

export const validateApiService = ({ metadata: { name }, spec = {} }: ApiService): Causes => {
  const { group = "", version = "" } = spec
  const expected = `${version}.${group}`
  return [
    ...invalidIf(name !== expected, "metadata.name", name, `must be \`spec.version+"."+spec.group\`: "${expected}"`),
    ...requiredIf(
      group === "" && version !== "v1",
      "spec.group",
      "only v1 may have an empty group and it better be legacy kube"
    ),
    ...optionalText("spec.group", group || undefined, dnsSubdomain),
    ...checkLabel("spec.version", version),
    ...validatePriority("spec.groupPriorityMinimum", 20_000, spec.groupPriorityMinimum),
    ...validatePriority("spec.versionPriority", 1000, spec.versionPriority),
    ...validateBackend(spec)
  ]
}
