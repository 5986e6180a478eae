/**
 * The defaults and validation of the built-in kinds that are only stored, by kind.
 * Deviates: Events, RBAC and webhook configurations have only the most common validation rules.
 * (row lenient-validation)
 */
import { type Causes, invalidValue } from "#model/objects/causes.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import type { PodTemplate } from "#model/objects/pod.ts"
import { defaultTemplate, validateTemplate } from "#model/objects/pod/template.ts"
import { defaultApiService, validateApiService } from "#model/objects/stored/api-service.ts"
import { defaultEndpoints, validateEndpoints } from "#model/objects/stored/endpoints.ts"
import { defaultFlowSchema, validateFlowSchema } from "#model/objects/stored/flow-schema.ts"
import { defaultIngressClass, validateIngress, validateIngressClass } from "#model/objects/stored/ingress.ts"
import { defaultNetworkPolicy, validateNetworkPolicy } from "#model/objects/stored/network-policy.ts"
import { defaultPriorityLevel, validatePriorityLevel } from "#model/objects/stored/priority-level.ts"
import { defaultBinding, validateBinding, validateRole } from "#model/objects/stored/rbac.ts"
import { validateRuntimeClass } from "#model/objects/stored/runtime-class.ts"
import { validateSigningRequest, withStoredSpec } from "#model/objects/stored/signing-request.ts"
import {
  defaultCsiDriver, validateAttributesClass, validateCsiDriver, validateStorageCapacity
} from "#model/objects/stored/storage.ts"
import { defaultWebhooks, validateWebhooks } from "#model/objects/stored/webhooks.ts"

export interface Rules<O> {
  readonly defaulted?: (object: O) => unknown
  /** What an update of the main resource stores, if that is not the given object. */
  readonly updated?: (object: O, existing: O) => unknown
  /** `existing` is the object that an update replaces. */
  readonly validate: (object: O, existing?: O) => Causes
}

const podTemplate: Rules<{ readonly template: PodTemplate }> = {
  defaulted: (given) => ({ ...given, template: defaultTemplate(given.template) }),
  validate: ({ template }) => validateTemplate(template, "template")
}
const binding = { defaulted: defaultBinding, validate: validateBinding }
const webhooks = { defaulted: defaultWebhooks, validate: validateWebhooks }

/**
 * Validates that an Event is in the namespace of its object.
 * Source: legacyValidateEvent in kubernetes pkg/apis/core/validation/events.go, v1.36.
 */
const validateEvent = ({ eventTime, involvedObject, metadata }: Schemas["io.k8s.api.core.v1.Event"]): Causes => {
  const about = involvedObject?.namespace ?? ""
  // An Event with an eventTime comes from the newer API, which allows more namespaces.
  const isValid = about === "" ? metadata.namespace === "default" || (eventTime && metadata.namespace === "kube-system")
    : eventTime || metadata.namespace === about
  return isValid ? [] : [invalidValue("involvedObject.namespace", about, "does not match event.namespace")]
}

export const storedRules: Readonly<Record<string, Rules<never>>> = {
  Endpoints: { defaulted: defaultEndpoints, validate: validateEndpoints },
  APIService: { defaulted: defaultApiService, validate: validateApiService },
  CertificateSigningRequest: { updated: withStoredSpec, validate: validateSigningRequest },
  FlowSchema: { defaulted: defaultFlowSchema, validate: validateFlowSchema },
  PriorityLevelConfiguration: { defaulted: defaultPriorityLevel, validate: validatePriorityLevel },
  RuntimeClass: { validate: validateRuntimeClass },
  Event: { validate: validateEvent },
  CSIDriver: { defaulted: defaultCsiDriver, validate: validateCsiDriver },
  CSIStorageCapacity: { validate: validateStorageCapacity },
  VolumeAttributesClass: { validate: validateAttributesClass },
  PodTemplate: podTemplate,
  IngressClass: { defaulted: defaultIngressClass, validate: validateIngressClass },
  Ingress: { validate: validateIngress },
  NetworkPolicy: { defaulted: defaultNetworkPolicy, validate: validateNetworkPolicy },
  Role: { validate: validateRole }, ClusterRole: { validate: validateRole },
  RoleBinding: binding, ClusterRoleBinding: binding,
  MutatingWebhookConfiguration: webhooks, ValidatingWebhookConfiguration: webhooks
}
