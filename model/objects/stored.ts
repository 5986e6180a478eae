/**
 * The defaults and validation of the built-in kinds that are only stored, by kind.
 * Deviates: Of the built-in kinds that are only stored, Events, Ingresses, NetworkPolicies, ReplicationControllers,
 * RBAC and webhook configurations have defaults and the most common validation rules. Of the others, the API server
 * checks field types and metadata.
 */
import type { Causes } from "#model/objects/causes.ts"
import { validateEvent } from "#model/objects/stored/event.ts"
import { validateIngress } from "#model/objects/stored/ingress.ts"
import { defaultNetworkPolicy, validateNetworkPolicy } from "#model/objects/stored/network-policy.ts"
import { defaultBinding, validateBinding, validateRole } from "#model/objects/stored/rbac.ts"
import {
  defaultReplicationController, validateReplicationController
} from "#model/objects/stored/replication-controller.ts"
import { defaultWebhooks, validateWebhooks } from "#model/objects/stored/webhooks.ts"

export interface Rules<O> {
  readonly defaulted?: (object: O) => unknown
  /** `existing` is the object that an update replaces. */
  readonly validate: (object: O, existing?: O) => Causes
}

const binding = { defaulted: defaultBinding, validate: validateBinding }
const webhooks = { defaulted: defaultWebhooks, validate: validateWebhooks }

export const storedRules: Readonly<Record<string, Rules<never>>> = {
  Event: { validate: validateEvent },
  Ingress: { validate: validateIngress },
  NetworkPolicy: { defaulted: defaultNetworkPolicy, validate: validateNetworkPolicy },
  ReplicationController: { defaulted: defaultReplicationController, validate: validateReplicationController },
  Role: { validate: validateRole }, ClusterRole: { validate: validateRole },
  RoleBinding: binding, ClusterRoleBinding: binding,
  MutatingWebhookConfiguration: webhooks, ValidatingWebhookConfiguration: webhooks
}
