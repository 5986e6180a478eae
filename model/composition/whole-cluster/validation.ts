/**
 * The API server's defaults and validation for the objects of a user's design.
 * Deviates: The search validates no status. Of a kind that `rulesByKind` lacks, it validates only the metadata. No
 * verdict rests on this, because the exhaustive search claims *held* only of its scopes, and the simulator must repeat
 * its counterexamples.
 */
import { patched, type Stored } from "#model/composition/requests.ts"
import type { Causes } from "#model/objects/causes.ts"
import { validateConfigMap, validateConfigMapUpdate } from "#model/objects/config-map.ts"
import { validateControllerRevision, validateControllerRevisionUpdate } from "#model/objects/controller-revision.ts"
import { defaultDaemonSet, validateDaemonSet, validateDaemonSetUpdate } from "#model/objects/daemon-set.ts"
import { defaultDeployment, validateDeployment, validateDeploymentUpdate } from "#model/objects/deployment.ts"
import {
  defaultEndpointSlice,
  validateEndpointSlice,
  validateEndpointSliceUpdate
} from "#model/objects/endpoint-slice.ts"
import { equal } from "#model/objects/equality.ts"
import { defaultJob, type Job, withSelector } from "#model/objects/job.ts"
import { validateJobUpdate } from "#model/objects/job/spec.ts"
import { validateLease, validateLeaseUpdate } from "#model/objects/lease.ts"
import { validateMeta, validateMetaUpdate } from "#model/objects/metadata-rules.ts"
import type { GivenMeta } from "#model/objects/metadata.ts"
import { dnsSubdomain } from "#model/objects/names.ts"
import { validateNode, validateNodeUpdate } from "#model/objects/node.ts"
import {
  defaultPersistentVolumeClaim,
  type PersistentVolumeClaim as Claim,
  validatePersistentVolumeClaim,
  validatePersistentVolumeClaimUpdate
} from "#model/objects/persistent-volume-claim.ts"
import {
  newPodDisruptionBudget,
  type PodDisruptionBudget as Budget,
  validatePodDisruptionBudget
} from "#model/objects/pod-disruption-budget.ts"
import type { Pod } from "#model/objects/pod.ts"
import { defaultPod } from "#model/objects/pod/defaults.ts"
import { validateSpecOfPod } from "#model/objects/pod/spec.ts"
import { validatePodUpdate } from "#model/objects/pod/update.ts"
import { validatePriorityClass, validatePriorityClassUpdate } from "#model/objects/priority-class.ts"
import { defaultReplicaSet, validateReplicaSet, validateReplicaSetUpdate } from "#model/objects/replica-set.ts"
import { defaultSecret, validateSecret, validateSecretUpdate } from "#model/objects/secret.ts"
import { defaultService } from "#model/objects/service/defaults.ts"
import { validateService, validateServiceUpdate } from "#model/objects/service/rules.ts"
import { defaultStatefulSet, validateStatefulSet, validateStatefulSetUpdate } from "#model/objects/stateful-set.ts"

interface Rules {
  readonly defaulted?: (object: never) => Stored
  readonly create?: (object: never) => Causes
  readonly update?: (object: never, existing: never) => Causes
}

/** A design need not give a claim these fields, which the API server requires. */
export const claimDefaults = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } }

const defaultClaim = (claim: Claim): Claim =>
  defaultPersistentVolumeClaim(patched(claim, { spec: { ...claimDefaults, ...claim.spec } }))

const validateNewPod = (pod: Pod): Causes => [
  ...validateMeta(pod.metadata, true, dnsSubdomain, true),
  ...validateSpecOfPod(pod)
]

const rulesByKind: Readonly<Record<string, Rules>> = {
  ConfigMap: { create: validateConfigMap, update: validateConfigMapUpdate },
  ControllerRevision: { create: validateControllerRevision, update: validateControllerRevisionUpdate },
  DaemonSet: { defaulted: defaultDaemonSet, create: validateDaemonSet, update: validateDaemonSetUpdate },
  Deployment: { defaulted: defaultDeployment, create: validateDeployment, update: validateDeploymentUpdate },
  EndpointSlice: {
    defaulted: defaultEndpointSlice,
    create: validateEndpointSlice,
    update: validateEndpointSliceUpdate
  },
  Job: {
    defaulted: (job: Job) => (job.spec.selector === undefined ? withSelector(defaultJob(job)) : defaultJob(job)),
    update: validateJobUpdate
  },
  Lease: { create: validateLease, update: validateLeaseUpdate },
  Node: { create: validateNode, update: validateNodeUpdate },
  PersistentVolumeClaim: {
    defaulted: defaultClaim,
    create: validatePersistentVolumeClaim,
    update: validatePersistentVolumeClaimUpdate
  },
  Pod: { defaulted: defaultPod, create: validateNewPod, update: validatePodUpdate },
  PodDisruptionBudget: {
    defaulted: (budget: Budget) => ("disruptionsAllowed" in budget.status ? budget : newPodDisruptionBudget(budget)),
    create: validatePodDisruptionBudget,
    update: validatePodDisruptionBudget
  },
  PriorityClass: { create: validatePriorityClass, update: validatePriorityClassUpdate },
  ReplicaSet: { defaulted: defaultReplicaSet, create: validateReplicaSet, update: validateReplicaSetUpdate },
  Secret: { defaulted: defaultSecret, create: validateSecret, update: validateSecretUpdate },
  Service: { defaulted: defaultService, create: validateService, update: validateServiceUpdate },
  StatefulSet: { defaulted: defaultStatefulSet, create: validateStatefulSet, update: validateStatefulSetUpdate }
}

/** Adds the defaults outside the status. The search stores only the parts of a status that something reads. */
export const withDefaults = (object: Stored): Stored => {
  const defaulted = rulesByKind[object.kind]?.defaulted?.(object as never) ?? object
  const keepsStatus = "status" in object && object.kind !== "PodDisruptionBudget"
  const result = keepsStatus ? ({ ...defaulted, status: object.status } as Stored) : defaulted
  return equal(result, object) ? object : result
}

const textsOf = (causes: Causes): ReadonlyArray<string> => causes.map(({ field, message }) => `${field}: ${message}`)

const validateAnyMeta = ({ metadata }: Stored): Causes => validateMeta(metadata, "namespace" in metadata, () => [])

/** Why the API server does not accept the new object. An object with generateName is validated with a sample name. */
export const problemOfNew = (object: Stored): string | undefined => {
  const { generateName } = object.metadata as GivenMeta
  const named = generateName === undefined ? object : patched(object, { metadata: { name: `${generateName}x` } })
  const { create = validateAnyMeta } = rulesByKind[object.kind] ?? {}
  return textsOf(create(named as never))[0]
}

const problemsOfUpdate = (object: Stored, existing: Stored): ReadonlyArray<string> => {
  const { update = validateAnyMeta } = rulesByKind[object.kind] ?? {}
  return textsOf([
    ...validateMetaUpdate(object.metadata, existing.metadata),
    ...update(object as never, existing as never)
  ])
}

/** Why the API server refuses the change. What was already wrong with the object is no reason. */
export const problemOfChange = (before: Stored, after: Stored): string | undefined => {
  if (equal({ ...before, status: undefined }, { ...after, status: undefined })) return undefined
  const problems = problemsOfUpdate(after, before)
  if (problems.length === 0) return undefined
  // An update that changes nothing shows the earlier problems. It needs a copy, because the validators skip a part that
  // is the same JavaScript object in both versions.
  const earlier = problemsOfUpdate(structuredClone(before), before)
  return problems.find((problem) => !earlier.includes(problem))
}
