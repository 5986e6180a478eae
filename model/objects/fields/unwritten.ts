/**
 * The part of the table of fields for what Kubernetes writes into an object, and Plimsoll's runs leave out. A user's
 * claim that reads such a field while it is absent is inconclusive.
 */

/** `[]` after a name stands for each item of that list. */
type Path = string

const ofEachContainer = (field: string): ReadonlyArray<Path> =>
  ["containerStatuses", "initContainerStatuses", "ephemeralContainerStatuses"].map(
    (list) => `status.${list}[].${field}`
  )

/** Only the objects that a client has written have it. */
const managedFields: Path = "metadata.managedFields"

/** By kind. */
export const unwrittenFields: ReadonlyMap<string, ReadonlyArray<Path>> = new Map([
  /**
   * Deviates: The API server does not record who has created a CertificateSigningRequest. No verdict rests on this,
   * because a claim that reads such a field is inconclusive.
   */
  ["CertificateSigningRequest", ["spec.username", "spec.uid", "spec.groups", "spec.extra"]],
  ["EndpointSlice", [managedFields]],
  ["Job", [managedFields]],
  ["ReplicaSet", [managedFields]],
  /**
   * Deviates: After a conflict of names, a simulated definition does not list its plural as accepted. No verdict rests
   * on this, because a claim that reads such a field is inconclusive.
   */
  ["CustomResourceDefinition", ["status.acceptedNames.plural"]],
  /**
   * Deviates: The container runtime reports no features, no handlers and no user of a container. No verdict rests on
   * this, because a claim that reads such a field is inconclusive.
   */
  ["Node", [managedFields, "status.features", "status.runtimeHandlers"]],
  /** As impl/kubelet/phase.ts says. */
  ["Pod", [managedFields, "status.allocatedResources", "status.resources", ...ofEachContainer("user")]],
  /** As model/default-components.ts says of the controller that writes it. */
  ["ValidatingAdmissionPolicy", ["status.typeChecking"]]
])
