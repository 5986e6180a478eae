/** The strategies of the core group's kinds, except Pods. */
import type { Strategy } from "#impl/api-server/registry/strategy.ts"
import { type ConfigMap, validateConfigMap, validateConfigMapUpdate } from "#model/objects/config-map.ts"
import { defaultLimitRange, type LimitRange, namedLimitRange, validateLimitRange } from "#model/objects/limit-range.ts"
import { validateMeta, validateMetaUpdate } from "#model/objects/metadata-rules.ts"
import { dnsSubdomain } from "#model/objects/names.ts"
import {
  defaultNamespace, type Namespace, newNamespace, validateFinalize, validateNamespace, validateNamespaceStatusUpdate,
  validateNamespaceUpdate
} from "#model/objects/namespace.ts"
import { defaultNode, type Node, validateNode, validateNodeUpdate } from "#model/objects/node.ts"
import {
  defaultPersistentVolumeClaim, type PersistentVolumeClaim, validatePersistentVolumeClaim,
  validatePersistentVolumeClaimStatusUpdate, validatePersistentVolumeClaimUpdate, withDataSources
} from "#model/objects/persistent-volume-claim.ts"
import {
  defaultPersistentVolume, newStatus, type PersistentVolume, validatePersistentVolume,
  validatePersistentVolumeStatusUpdate, validatePersistentVolumeUpdate, withTransition
} from "#model/objects/persistent-volume.ts"
import { validateReplicaSetStatusUpdate } from "#model/objects/replica-set.ts"
import {
  asReplicaSet, defaultWithTemplate, type ReplicationController, validateWithTemplate
} from "#model/objects/replication-controller.ts"
import {
  type ResourceQuota, validateResourceQuota, validateResourceQuotaStatusUpdate, validateResourceQuotaUpdate
} from "#model/objects/resource-quota.ts"
import { defaultSecret, type Secret, validateSecret, validateSecretUpdate } from "#model/objects/secret.ts"
import {
  type ServiceAccount, validateServiceAccount, validateServiceAccountUpdate, withSecretNamesOnly
} from "#model/objects/service-account.ts"
import type { Service } from "#model/objects/service.ts"
import { withoutTypeDependent } from "#model/objects/service/changes.ts"
import { defaultService } from "#model/objects/service/defaults.ts"
import { validateService, validateServiceStatusUpdate, validateServiceUpdate } from "#model/objects/service/rules.ts"

/** Source: kubernetes registry/core/configmap/strategy.go. */
export const configmaps: Strategy<ConfigMap> = {
  allowsCreateOnUpdate: false,
  allowsUnconditionalUpdate: true,
  returnsDeleted: false,
  prepareForCreate: (map) => map,
  validate: validateConfigMap,
  validateUpdate: validateConfigMapUpdate
}

/** Source: kubernetes registry/core/secret/strategy.go. */
export const secrets: Strategy<Secret> = {
  allowsCreateOnUpdate: false,
  allowsUnconditionalUpdate: true,
  returnsDeleted: false,
  defaulted: defaultSecret,
  prepareForCreate: (secret) => secret,
  validate: validateSecret,
  validateUpdate: validateSecretUpdate
}

/** little but metadata. Source: kubernetes registry/core/serviceaccount. */
export const serviceaccounts: Strategy<ServiceAccount> = {
  allowsCreateOnUpdate: false,
  allowsUnconditionalUpdate: true,
  returnsDeleted: true,
  prepareForCreate: withSecretNamesOnly,
  validate: validateServiceAccount,
  prepareForUpdate: withSecretNamesOnly,
  validateUpdate: validateServiceAccountUpdate
}

/**
 * Only the finalize subresource changes spec.finalizers. Spec: model/controllers/namespace.ts. Source: kubernetes
 * registry/core/namespace/strategy.go.
 */
export const namespaces: Strategy<Namespace> = {
  allowsCreateOnUpdate: false,
  allowsUnconditionalUpdate: true,
  returnsDeleted: false,
  defaulted: defaultNamespace,
  prepareForCreate: newNamespace,
  validate: validateNamespace,
  prepareForUpdate: (namespace, existing) => ({ ...namespace, spec: existing.spec }),
  validateUpdate: validateNamespaceUpdate,
  status: { validate: validateNamespaceStatusUpdate },
  validateFinalize
}

/** Spec: model/kubelet.ts. Source: kubernetes registry/core/node/strategy.go. */
export const nodes: Strategy<Node> = {
  allowsCreateOnUpdate: false,
  allowsUnconditionalUpdate: true,
  returnsDeleted: false,
  defaulted: defaultNode,
  prepareForCreate: (node) => node,
  validate: validateNode,
  validateUpdate: validateNodeUpdate,
  status: { validate: validateNodeUpdate }
}

/** Source: kubernetes registry/core/limitrange/strategy.go. */
export const limitranges: Strategy<LimitRange> = {
  allowsCreateOnUpdate: true,
  allowsUnconditionalUpdate: true,
  returnsDeleted: false,
  defaulted: defaultLimitRange,
  prepareForCreate: namedLimitRange,
  validate: validateLimitRange,
  validateUpdate: validateLimitRange
}

/** Source: kubernetes registry/core/resourcequota/strategy.go. */
export const resourcequotas: Strategy<ResourceQuota> = {
  allowsCreateOnUpdate: false,
  allowsUnconditionalUpdate: true,
  returnsDeleted: true,
  prepareForCreate: (quota) => ({ ...quota, status: {} }),
  validate: validateResourceQuota,
  validateUpdate: validateResourceQuotaUpdate,
  status: { validate: validateResourceQuotaStatusUpdate }
}

/** Source: kubernetes registry/core/persistentvolume/strategy.go. */
export const persistentvolumes: Strategy<PersistentVolume> = {
  allowsCreateOnUpdate: false,
  allowsUnconditionalUpdate: true,
  returnsDeleted: true,
  defaulted: defaultPersistentVolume,
  prepareForCreate: newStatus,
  validate: validatePersistentVolume,
  validateUpdate: validatePersistentVolumeUpdate,
  status: { prepare: withTransition, validate: validatePersistentVolumeStatusUpdate }
}

/** Source: kubernetes registry/core/persistentvolumeclaim/strategy.go. */
export const persistentvolumeclaims: Strategy<PersistentVolumeClaim> = {
  allowsCreateOnUpdate: false,
  allowsUnconditionalUpdate: true,
  returnsDeleted: true,
  defaulted: defaultPersistentVolumeClaim,
  prepareForCreate: (claim) => ({ ...withDataSources(claim), status: { phase: "Pending" } }),
  prepareForUpdate: withDataSources,
  validate: validatePersistentVolumeClaim,
  validateUpdate: validatePersistentVolumeClaimUpdate,
  status: { validate: validatePersistentVolumeClaimStatusUpdate }
}

/** Source: kubernetes registry/core/replicationcontroller/strategy.go. */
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

/**
 * services/allocation.ts allocates their IPs and ports beforehand.
 * Source: kubernetes registry/core/service/strategy.go.
 * Deviates: A Service of the type ExternalName shows a stored internalTrafficPolicy. Kubernetes hides it on each read.
 * (row external-name-policy)
 */
export const services: Strategy<Service> = {
  allowsCreateOnUpdate: true,
  allowsUnconditionalUpdate: true,
  returnsDeleted: true,
  defaulted: defaultService,
  prepareForCreate: (service) => ({ ...service, status: { loadBalancer: {} } }),
  validate: validateService,
  prepareForUpdate: withoutTypeDependent,
  validateUpdate: validateServiceUpdate,
  status: { validate: validateServiceStatusUpdate }
}
