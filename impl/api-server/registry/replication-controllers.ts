/** The strategy of ReplicationControllers. Source: kubernetes registry/core/replicationcontroller/strategy.go. */
import type { Strategy } from "#impl/api-server/registry/strategy.ts"
import { validateMeta, validateMetaUpdate } from "#model/objects/metadata-rules.ts"
import { dnsSubdomain } from "#model/objects/names.ts"
import { validateReplicaSetStatusUpdate } from "#model/objects/replica-set.ts"
import {
  asReplicaSet,
  defaultWithTemplate,
  type ReplicationController,
  validateWithTemplate
} from "#model/objects/replication-controller.ts"

export const replicationcontrollers: Strategy<ReplicationController> = {
  allowsCreateOnUpdate: false,
  allowsUnconditionalUpdate: true,
  returnsDeleted: false,
  defaulted: defaultWithTemplate,
  prepareForCreate: (object) => ({ ...object, status: { replicas: 0 } }),
  validate: (object) => [...validateMeta(object.metadata, true, dnsSubdomain, true), ...validateWithTemplate(object)],
  validateUpdate: (object, existing) => [
    ...validateMetaUpdate(object.metadata, existing.metadata),
    ...validateWithTemplate(object)
  ],
  status: {
    validate: (object, existing) => validateReplicaSetStatusUpdate(asReplicaSet(object), asReplicaSet(existing))
  }
}
