/** The StorageClasses that a cluster for some manifests comes with. */
import { Predicate, Schema } from "effect"
import { allowedTerms } from "#impl/controller/allowed-topologies.ts"
import type { Warning } from "#model/events/steps.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import { defaultClassAnnotation } from "#model/objects/storage-class.ts"
import {
  classNameOf, driver, inOneZone, noProvisioner, onOneNode, replacedProvisioner
} from "#model/objects/volume-constants.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { type Demand, fieldOf, podSpecOf } from "#harness/objects/demand.ts"
import type { ManifestObject } from "#harness/objects/exported.ts"
import { subjectOf } from "#harness/run/script/awaiting.ts"
import { capacityObjectsFor } from "#harness/manifests/cluster-description/storage-capacity.ts"

const listAt = (value: unknown, path: string): ReadonlyArray<unknown> => [fieldOf(value, path) ?? []].flat()
const classOf = (claim: unknown): unknown => classNameOf(Object(claim))
const isShared = (claim: unknown): boolean =>
  listAt(claim, "spec.accessModes").some((mode) => String(mode).endsWith("Many"))

/** The provisioners of disks that stay in one zone, unless a parameter asks for replication. */
const zonalProvisioners: ReadonlySet<unknown> = new Set(["ebs.csi.aws.com", "ebs.csi.eks.amazonaws.com",
  "kubernetes.io/aws-ebs", "pd.csi.storage.gke.io", "kubernetes.io/gce-pd", "disk.csi.azure.com",
  "kubernetes.io/azure-disk", "cinder.csi.openstack.org", "kubernetes.io/cinder"])
const replicated = /^regional-pd$|-high-availability$|_ZRS$/i

/** The annotation of a StorageClass that says where its volumes can be used. */
export const volumesKey = "plimsoll/volumes"
export const volumesValues: ReadonlyArray<unknown> = ["node", "zone", "cluster", "shared"]

type Annotated = { readonly metadata: { readonly annotations?: Readonly<Record<string, unknown>> | undefined } }

/** Takes a class with the simulated driver. */
export const hasUnknownDriver = ({ metadata: { annotations = {} } }: Annotated): boolean =>
  replacedProvisioner in annotations && !zonalProvisioners.has(annotations[replacedProvisioner])
  && !(volumesKey in annotations)

const Topologies = Schema.Array(Schema.Struct({
  matchLabelExpressions: Schema.Array(Schema.Struct({ key: Schema.String, values: Schema.Array(Schema.String) }))
}))

const Terms = Schema.Array(Schema.Struct({
  matchExpressions: Schema.Array(Schema.Struct({
    key: Schema.String, operator: Schema.String, values: Schema.optionalKey(Schema.Array(Schema.String))
  }))
}))

/** The allowedTopologies of a class, with the standard zone label in place of a driver's own. */
const topologiesOf = ({ allowedTopologies, kind }: ManifestObject): typeof Topologies.Type => {
  if (kind !== "StorageClass" || !Schema.is(Topologies)(allowedTopologies)) return []
  return allowedTopologies.map((term) => ({
    ...term,
    matchLabelExpressions: term.matchLabelExpressions.map((expression) =>
      /^(topology|failure-domain)\..*\/zone$/.test(expression.key) ? { ...expression, key: zoneLabel } : expression)
  }))
}

/** The nodes from which a class's volumes, or a PersistentVolume, can be reached. */
const volumeTermsOf = (object: ManifestObject): Demand["terms"] => {
  const allowedTopologies = topologiesOf(object)
  if (allowedTopologies.length > 0) return allowedTerms({ allowedTopologies })
  const terms = fieldOf(object, "spec.nodeAffinity.required.nodeSelectorTerms")
  return object.kind === "PersistentVolume" && Schema.is(Terms)(terms) ? terms as Demand["terms"] : []
}

/** Such a class or volume needs nodes there. */
export const topologyDemandsOf = (objects: ReadonlyArray<ManifestObject>): ReadonlyArray<Demand> =>
  objects
    .map((object) => ({ object, isDaemon: false, replicas: 0, pods: 0, requests: {}, terms: volumeTermsOf(object) }))
    .filter(({ terms }) => terms.length > 0)

/** One host name for each local volume. */
export const volumeHostsOf = (objects: ReadonlyArray<ManifestObject>): ReadonlyArray<string> => [
  ...new Set(objects.flatMap((object) => volumeTermsOf(object)[0]?.matchExpressions ?? [])
    .filter(({ key, operator }) => key === "kubernetes.io/hostname" && operator === "In")
    .flatMap(({ values }) => values?.[0] ?? []))
]

/** The annotation is the name of the provisioner's CSIDriver, which has no slash. An in-tree plugin has none. */
const withReplacedProvisioner = (object: ManifestObject): ManifestObject => {
  const { metadata, provisioner } = object
  const annotations = metadata.annotations ?? {}
  const isKnownPlugin = zonalProvisioners.has(provisioner) && String(provisioner).includes("/")
  if (provisioner === driver || isKnownPlugin || !Predicate.isObject(annotations)) return object
  const marked = { ...annotations, [replacedProvisioner]: String(provisioner).replaceAll("/", ".") }
  return { ...object, metadata: { ...metadata, annotations: marked } }
}

/** The value of `volumesKey`, as it is given or known. Throws BadInput. */
const volumesOf = (object: ManifestObject): unknown => {
  const given = object.metadata.annotations?.[volumesKey]
  if (given !== undefined && !volumesValues.includes(given)) {
    const expected = `expected one of ${volumesValues.join(", ")}`
    throw new BadInput({ message: `${subjectOf(object)}: annotation ${volumesKey} is "${given}", ${expected}` })
  }
  const isReplicated = Object.values(Object(object["parameters"]))
    .some((value) => typeof value === "string" && replicated.test(value))
  return given ?? (zonalProvisioners.has(object["provisioner"]) && !isReplicated ? "zone" : undefined)
}

const simulatedClass = (object: ManifestObject): ManifestObject => {
  const parameters = object["parameters"] ?? {}
  const volumes = volumesOf(object)
  const isConfined = (volumes === "zone" || volumes === "node") && Predicate.isObject(parameters)
  const allowedTopologies = topologiesOf(object)
  return {
    ...withReplacedProvisioner(object), provisioner: driver, ...allowedTopologies.length > 0 && { allowedTopologies },
    ...isConfined && { parameters: { ...parameters, [inOneZone]: volumes === "node" ? onOneNode : "true" } }
  }
}

/** The volumes of a shared class need no attachment, which only a CSIDriver can say. */
const driversFor = (objects: ReadonlyArray<ManifestObject>): ReadonlyArray<ManifestObject> => {
  const names = objects.flatMap(({ kind, metadata: { annotations } }) =>
    kind === "StorageClass" && annotations?.[volumesKey] === "shared" ? annotations[replacedProvisioner] ?? [] : [])
  return [...new Set(names)]
    .filter((name) => !objects.some(({ kind, metadata }) => kind === "CSIDriver" && metadata.name === name))
    .map((name) =>
      ({ apiVersion: "storage.k8s.io/v1", kind: "CSIDriver", metadata: { name }, spec: { attachRequired: false } }))
}

/**
 * Returns a StorageClass with the simulated driver in place of its own, and any other object as it is. The simulated
 * storage system lacks the disk of a given CSI PersistentVolume, so that volume becomes a directory.
 */
export const withSimulatedDriver = (object: ManifestObject): ManifestObject => {
  if (object.kind === "PersistentVolume" && typeof fieldOf(object, "spec.csi.volumeHandle") === "string") {
    const { csi: _csi, ...spec } = object["spec"] as Record<string, unknown>
    return { ...object, spec: { ...spec, hostPath: { path: "/csi" } } }
  }
  const isProvisioned = typeof object["provisioner"] === "string" && object["provisioner"] !== noProvisioner
  return object.kind === "StorageClass" && isProvisioned ? simulatedClass(object) : object
}

const claimsOf = (object: ManifestObject): ReadonlyArray<unknown> => {
  if (object.kind === "PersistentVolumeClaim") return [object]
  const templates = object.kind === "StatefulSet" ? listAt(object, "spec.volumeClaimTemplates") : []
  const volumes = listAt(podSpecOf(object), "volumes")
  return [...templates, ...volumes.flatMap((volume) => listAt(volume, "ephemeral.volumeClaimTemplate"))]
}

/** The class of the PVCs that Plimsoll supplies. It leaves the volumes of the default class in their zones. */
export const placeholderClass = "plimsoll-shared"

/** By kind: the class that a claim names. */
const namedClass = {
  StorageClass: classOf,
  VolumeAttributesClass: (claim: unknown): unknown => fieldOf(claim, "spec.volumeAttributesClassName")
}

interface Missing {
  readonly kind: keyof typeof namedClass
  readonly name: string
}

/** The classes that claims name, apart from the `taken` ones. */
const missingClasses = (
  kind: Missing["kind"], claims: ReadonlyArray<unknown>, taken: ReadonlyArray<unknown>
): ReadonlyArray<Missing> => [...new Set(claims.map(namedClass[kind]))]
  .flatMap((name) => typeof name !== "string" || name === "" || taken.includes(name) ? [] : { kind, name })

const assumedClassWarning = ({ kind, name }: Missing, objects: ReadonlyArray<ManifestObject>): Warning => ({
  id: "manifest.assumed-object",
  subject: subjectOf(objects.find((object) => claimsOf(object).map(namedClass[kind]).includes(name))!),
  message: `it needs the ${kind} "${name}", which the manifests lack and Plimsoll supplied; `
    + `if the platform has it, list ${kind}/${name} under provides in --cluster`
})

const attributesClass = ({ kind, name }: Missing): ManifestObject =>
  ({ apiVersion: "storage.k8s.io/v1", kind, metadata: { name }, driverName: driver, parameters: { name } })

interface Classes {
  readonly objects: ReadonlyArray<ManifestObject>
  readonly notes: ReadonlyArray<string>
  readonly warnings: ReadonlyArray<Warning>
}

/** A volume stays in one zone, as a cloud's disk does, unless a claim of its class is for many nodes. */
export const storageClassesFor = (
  objects: ReadonlyArray<ManifestObject>, provides: ReadonlyArray<string> = []
): Classes => {
  const ofKind = (kind: string): ReadonlyArray<ManifestObject> => objects.filter((one) => one.kind === kind)
  const claims = objects.flatMap(claimsOf)
  const defined = ofKind("StorageClass").map(({ metadata }) => metadata.name)
  const hasDefault = ofKind("StorageClass").some((one) => one.metadata.annotations?.[defaultClassAnnotation] === "true")
  const defaultName = hasDefault ? undefined : defined.includes("standard") ? "plimsoll-default" : "standard"
  const taken = [defaultName, ...defined, ...ofKind("PersistentVolume").map(classOf)]
  const storageClasses = missingClasses("StorageClass", claims, taken)
  const attributesClasses = missingClasses("VolumeAttributesClass", claims,
    ofKind("VolumeAttributesClass").map(({ metadata }) => metadata.name))
  const missing = [...storageClasses, ...attributesClasses]
  const make = (name: string): ManifestObject => ({
    apiVersion: "storage.k8s.io/v1", kind: "StorageClass",
    metadata: { name, ...name === defaultName && { annotations: { [defaultClassAnnotation]: "true" } } },
    provisioner: driver, volumeBindingMode: "WaitForFirstConsumer", allowVolumeExpansion: true,
    ...!claims.some((one) => (classOf(one) ?? defaultName) === name && isShared(one)) &&
      { parameters: { [inOneZone]: "true" } }
  })
  const supplied = [...defaultName === undefined ? [] : [defaultName], ...storageClasses.map(({ name }) => name)]
    .map(make)
  return {
    objects: [...supplied, ...attributesClasses.map(attributesClass), ...capacityObjectsFor([...objects, ...supplied]),
      ...driversFor(objects)],
    warnings: missing.filter(({ kind, name }) => name !== placeholderClass && !provides.includes(`${kind}/${name}`))
      .map((one) => assumedClassWarning(one, objects)),
    notes: missing.map(({ kind, name }) =>
      `the manifests use the ${kind} ${name} and do not define it, so it was created`)
  }
}
