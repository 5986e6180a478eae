/**
 * The defaults and validation of the built-in kinds that are only stored, by kind.
 * Deviates: Events, RBAC and webhook configurations have only the most common validation rules. Of the stored kinds
 * that this file does not list, and of Endpoints, the API server checks only field types and metadata.
 */
import type { Causes } from "#model/objects/causes.ts"
import type { PodTemplate } from "#model/objects/pod.ts"
import { defaultTemplate, validateTemplate } from "#model/objects/pod/template.ts"
import { defaultEndpoints } from "#model/objects/stored/endpoints.ts"
import { validateEvent } from "#model/objects/stored/event.ts"
import { defaultIngressClass, validateIngress, validateIngressClass } from "#model/objects/stored/ingress.ts"
import { defaultNetworkPolicy, validateNetworkPolicy } from "#model/objects/stored/network-policy.ts"
import { defaultBinding, validateBinding, validateRole } from "#model/objects/stored/rbac.ts"
import {
  defaultCsiDriver, validateAttributesClass, validateCsiDriver, validateStorageCapacity
} from "#model/objects/stored/storage.ts"
import { defaultWebhooks, validateWebhooks } from "#model/objects/stored/webhooks.ts"

export interface Rules<O> {
  readonly defaulted?: (object: O) => unknown
  /** `existing` is the object that an update replaces. */
  readonly validate: (object: O, existing?: O) => Causes
}

const podTemplate: Rules<{ readonly template: PodTemplate }> = {
  defaulted: (given) => ({ ...given, template: defaultTemplate(given.template) }),
  validate: ({ template }) => validateTemplate(template, "template")
}
const binding = { defaulted: defaultBinding, validate: validateBinding }
const webhooks = { defaulted: defaultWebhooks, validate: validateWebhooks }

export const storedRules: Readonly<Record<string, Rules<never>>> = {
  Endpoints: { defaulted: defaultEndpoints, validate: () => [] },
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
