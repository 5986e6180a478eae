/** The kinds that the components of Kubernetes 1.37 need beyond those of 1.36. Source: kubernetes v1.37.3. */

export interface NextResource {
  readonly apiVersion: string
  readonly plural: string
  readonly kind: string
}

/**
 * The resources that its scheduler and its controller manager list without asking discovery. They are behind the gates
 * DRADeviceTaintRules, PodCertificateRequest and StorageVersionMigrator, which 1.37 turns on.
 */
export const nextResources: ReadonlyArray<NextResource> = [
  { apiVersion: "resource.k8s.io/v1", plural: "devicetaintrules", kind: "DeviceTaintRule" },
  { apiVersion: "certificates.k8s.io/v1", plural: "podcertificaterequests", kind: "PodCertificateRequest" },
  { apiVersion: "storagemigration.k8s.io/v1", plural: "storageversionmigrations", kind: "StorageVersionMigration" }
]
