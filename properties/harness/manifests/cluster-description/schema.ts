/** The short description of a cluster. docs/reference/simulated-cluster.md explains it. */
import { Schema } from "effect"
import { Taint } from "#model/events/node-template.ts"
import { sliceDevices_max } from "#model/limits/devices.ts"
import { parseSemver } from "#model/objects/cel/semvers.ts"
import { dnsSubdomain, labelValue, qualifiedName } from "#model/objects/names.ts"
import { namespacedSysctls } from "#model/objects/pod/sysctls.ts"
import { ProgramRule } from "#model/objects/programs/settings.ts"
import { canonical, quantity } from "#model/objects/quantity.ts"
import { CustomResource } from "#harness/manifests/cluster-description/custom-resources.ts"
import { releaseOf } from "#model/kinds/releases.ts"

const valid = (expected: string, complain: (text: string) => ReadonlyArray<string>) =>
  Schema.makeFilter<string>((text) => complain(text).length === 0, { expected })
const count = (minimum: number, maximum: number) => Schema.Int.check(Schema.isBetween({ minimum, maximum }))

export const Quantity = Schema.Union([Schema.String, Schema.Finite]).check(Schema.makeFilter(
  (value) => canonical(String(value)) !== undefined && quantity(String(value)) >= 0,
  { expected: "a quantity such as 4, 500m or 16Gi" }))
const Name = Schema.String.check(valid("a DNS name", dnsSubdomain))
const LabelValue = Schema.String.check(valid("a label value", labelValue))
const Zones = Schema.Array(LabelValue).check(Schema.isMinLength(1), Schema.isUnique())
const hasValidKeys = (keys: ReadonlyArray<string>): boolean => keys.every((key) => qualifiedName(key).length === 0)

const Version = Schema.String.check(
  Schema.makeFilter((text) => parseSemver(text) !== undefined, { expected: "a semantic version such as 1.2.0" }))
const Attribute = Schema.Union([Schema.String, Schema.Int, Schema.Boolean, Schema.Struct({ version: Version })])

/** Devices of one kind on each node of a group, which pods get through ResourceClaims. */
const DeviceGroup = Schema.Struct({
  driver: Name.check(Schema.isMaxLength(63)),
  count: Schema.optionalKey(count(1, sliceDevices_max)),
  attributes: Schema.optionalKey(Schema.Record(Schema.String, Attribute)),
  capacity: Schema.optionalKey(Schema.Record(Schema.String, Quantity))
})
export type DeviceGroup = typeof DeviceGroup.Type
const Devices = Schema.Array(DeviceGroup).check(Schema.makeFilter(
  (groups) => groups.reduce((sum, group) => sum + (group.count ?? 1), 0) <= sliceDevices_max,
  { expected: `at most ${sliceDevices_max} devices on a node` }))

/** YAML reads an unquoted 1.40 as the number 1.4. Undefined if the value names no release. */
export const releaseNamed = (value: string | number | undefined): string | undefined =>
  releaseOf(typeof value === "number" ? value.toFixed(2) : value)
export const Release = Schema.Union([Schema.String, Schema.Finite]).check(
  Schema.makeFilter((value) => releaseNamed(value) !== undefined, { expected: "a release of Kubernetes such as 1.37" }))

export const NodeGroup = Schema.Struct({
  name: Schema.optionalKey(Name),
  count: Schema.optionalKey(count(1, 5_000)),
  zones: Schema.optionalKey(Zones),
  /** The value of the region labels. The empty string gives the nodes none. */
  region: Schema.optionalKey(LabelValue),
  cpu: Schema.optionalKey(Quantity),
  memory: Schema.optionalKey(Quantity),
  pods: Schema.optionalKey(count(0, 250)),
  resources: Schema.optionalKey(Schema.Record(Schema.String, Quantity)),
  devices: Schema.optionalKey(Devices),
  labels: Schema.optionalKey(Schema.Record(Schema.String, LabelValue).check(
    Schema.makeFilter((labels) => hasValidKeys(Object.keys(labels)), { expected: "valid label keys" }))),
  taints: Schema.optionalKey(Schema.Array(Taint).check(
    Schema.makeFilter((taints) => hasValidKeys(taints.map(({ key }) => key)), { expected: "valid taint keys" }))),
  /** The release of the kubelets. Without `kubernetes`, the cluster has that of the newest. */
  kubelet: Schema.optionalKey(Release),
  /** Turns autoscaling on: the group may grow to this number of nodes. */
  maxCount: Schema.optionalKey(count(1, 5_000))
}).check(Schema.makeFilter(({ count, maxCount }) => maxCount === undefined || maxCount >= (count ?? 1),
  { expected: "a maxCount of at least count" }),
Schema.makeFilter(({ devices, maxCount }) => devices === undefined || maxCount === undefined,
  { expected: "devices or a maxCount, but not both, because the simulated autoscaler ignores devices" }))
export type NodeGroup = typeof NodeGroup.Type

const providedKinds =
  ["Secret", "ConfigMap", "ServiceAccount", "PersistentVolumeClaim", "PersistentVolume",
    "PriorityClass", "RuntimeClass", "StorageClass", "VolumeAttributesClass", "Namespace"]
const Provided = Schema.String.check(Schema.isPattern(new RegExp(`^(?:${providedKinds.join("|")})/[^/]+$`, "u"),
  { expected: `KIND/NAME with one of the kinds ${providedKinds.join(", ")}` }))

const SysctlPattern = Schema.String.check(
  Schema.isPattern(/^(fs\.mqueue\.|kernel\.(msg|sem|shm)|net\.)[\w./-]*\*?$/, {
    expected: `a name or a pattern within ${namespacedSysctls.join(", ")}`
  })
)

export const ClusterDescription = Schema.Struct({
  zones: Schema.optionalKey(Schema.Union([count(1, 26), Zones])),
  nodes: Schema.optionalKey(Schema.Union([count(1, 5_000), Schema.Array(NodeGroup).check(Schema.isMinLength(1))])),
  controlPlane: Schema.optionalKey(Schema.Literals([1, 3, 5])),
  /** The number of volumes that one node can attach. */
  volumesPerNode: Schema.optionalKey(count(1, 1_000)),
  /** Whether the kubelets stop their pods before a machine shuts down. */
  gracefulNodeShutdown: Schema.optionalKey(Schema.Boolean),
  /** The unsafe sysctls that the kubelets allow: names, or prefixes that end in `*`. */
  allowedUnsafeSysctls: Schema.optionalKey(Schema.Array(SysctlPattern)),
  /** What the containers of some images do; see docs/reference/simulated-cluster.md. */
  programs: Schema.optionalKey(Schema.Array(ProgramRule)),
  /** The objects that the platform supplies, in whichever namespace a pod needs them. */
  provides: Schema.optionalKey(Schema.Array(Provided)),
  customResources: Schema.optionalKey(Schema.Array(CustomResource)),
  kubernetes: Schema.optionalKey(Release)
})
export type ClusterDescription = typeof ClusterDescription.Type
