/**
 * The defaults and validation of mutating and validating webhook configurations.
 * Source: kubernetes apis/admissionregistration/{v1/defaults.go,validation}, apiserver util/webhook, v1.36.
 */
import { type Causes, duplicate, each, invalidValue, oneOf, required } from "#model/objects/causes.ts"
import { invalidIf, requiredFields } from "#model/objects/field-rules.ts"
import { validateLabelSelector } from "#model/objects/label-selector.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import { dnsSubdomain } from "#model/objects/names.ts"

type Configuration = Schemas["io.k8s.api.admissionregistration.v1.MutatingWebhookConfiguration"]
type Webhook = Schemas["io.k8s.api.admissionregistration.v1.MutatingWebhook"]

export const defaultWebhooks = (given: Configuration): Configuration => given.webhooks === undefined ? given : {
  ...given, webhooks: given.webhooks.map(({ clientConfig, rules, ...webhook }) => ({
    failurePolicy: "Fail", matchPolicy: "Equivalent", namespaceSelector: {}, objectSelector: {}, timeoutSeconds: 10,
    ...given.kind === "MutatingWebhookConfiguration" && { reinvocationPolicy: "Never" }, ...webhook,
    clientConfig: { ...clientConfig, ...clientConfig.service && { service: { port: 443, ...clientConfig.service } } },
    ...rules && { rules: rules.map((rule) => ({ scope: "*", ...rule })) }
  }))
}

const nameRule = (name: string): ReadonlyArray<string> => [...dnsSubdomain(name),
  ...name.split(".").length < 3 ? ["should be a domain with at least three segments separated by dots"] : []]

export const validateClient = ({ service, url }: Webhook["clientConfig"], field: string): Causes => {
  if ((service === undefined) === (url === undefined)) {
    return [required(field, "exactly one of url or service is required")]
  }
  if (service !== undefined) {
    const { path = "", port = 443 } = service
    return [
      ...requiredFields(service, `${field}.service`, "name", "namespace"),
      ...invalidIf(port < 1 || port > 65_535, `${field}.service.port`, port,
        "port is not valid: must be between 1 and 65535, inclusive"),
      ...invalidIf(path !== "" && !path.startsWith("/"), `${field}.service.path`, path, "must start with a '/'")
    ]
  }
  return url!.startsWith("https://") ? [] : [invalidValue(`${field}.url`, /^(\w+):/.exec(url!)?.[1] ?? "",
    "'https' is the only allowed URL scheme; desired format: https://host[/path]")]
}

export const validateRule = (rule: NonNullable<Webhook["rules"]>[number], field: string): Causes => [
  ...(["operations", "apiGroups", "apiVersions", "resources"] as const)
    .flatMap((key) => rule[key] === undefined ? [required(`${field}.${key}`)] : []),
  ...(rule.operations ?? []).flatMap((operation, i) =>
    oneOf(`${field}.operations[${i}]`, operation, ["*", "CONNECT", "CREATE", "DELETE", "UPDATE"])),
  ...oneOf(`${field}.scope`, rule.scope, ["*", "Cluster", "Namespaced"])
]

const validateWebhook = (webhook: Webhook, field: string): Causes => {
  const { admissionReviewVersions: versions, name, rules = [], sideEffects, timeoutSeconds = 10 } = webhook
  return [
    ...name === "" ? [required(`${field}.name`)] : each(`${field}.name`, name, nameRule(name)),
    ...rules.flatMap((rule, i) => validateRule(rule, `${field}.rules[${i}]`)),
    ...oneOf(`${field}.failurePolicy`, webhook.failurePolicy, ["Fail", "Ignore"]),
    ...oneOf(`${field}.matchPolicy`, webhook.matchPolicy, ["Equivalent", "Exact"]),
    ...sideEffects === undefined ? [required(`${field}.sideEffects`, "must specify one of None, NoneOnDryRun")]
      : oneOf(`${field}.sideEffects`, sideEffects, ["None", "NoneOnDryRun"]),
    ...timeoutSeconds >= 1 && timeoutSeconds <= 30 ? []
      : [invalidValue(`${field}.timeoutSeconds`, timeoutSeconds, "the timeout value must be between 1 and 30 seconds")],
    ...validateLabelSelector(webhook.namespaceSelector, `${field}.namespaceSelector`),
    ...validateLabelSelector(webhook.objectSelector, `${field}.objectSelector`),
    ...validateClient(webhook.clientConfig, `${field}.clientConfig`),
    ...versions.length === 0 ? [required(`${field}.admissionReviewVersions`, "must specify one of v1, v1beta1")]
      : versions.some((one) => one === "v1" || one === "v1beta1") ? []
        : [invalidValue(`${field}.admissionReviewVersions`, versions, "must include at least one of v1, v1beta1")]
  ]
}

export const validateWebhooks = ({ webhooks = [] }: Configuration): Causes => webhooks.flatMap((webhook, i) => [
  ...validateWebhook(webhook, `webhooks[${i}]`),
  ...webhooks.findIndex(({ name }) => name === webhook.name) < i ? [duplicate(`webhooks[${i}].name`, webhook.name)] : []
])
