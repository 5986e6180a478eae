/** Timers and bounds of network storage, its CSI driver, and volume attachment and mounting. */
export const storageCall_ms_min = 200 // ASSUMED: cloud disks are created and attached within some seconds
export const storageCall_ms_max = 6_000 // ASSUMED
export const storageRefuses = 0.05 // ASSUMED: share of calls that fail without effect
export const storageStaysSilent = 0.05 // ASSUMED: share of calls that take effect and get no response
export const storageTimeout_ms = 15_000 // external-attacher and external-provisioner --timeout
export const mount_ms_min = 50 // ASSUMED: NodeStageVolume and NodePublishVolume of a disk with a file system
export const mount_ms_max = 1_000 // ASSUMED
export const volumesPerNode_max = 3 // ASSUMED: real drivers allow 25 to 127; low, so that runs reach it
export const driverWorkers = 10 // --worker-threads of external-attacher and external-provisioner (100)
export const driverRetry_ms = 1_000 // --retry-interval-start
export const driverRetry_ms_max = 300_000 // --retry-interval-max
export const attachWait_ms = 123_000 // podAttachAndMountTimeout; pkg/kubelet/volumemanager/volume_manager.go, v1.36
export const volumesRetry_ms = 1_000 // ASSUMED: Kubernetes retries with the next node status update
export const record_bytes = 2 ** 20 // ASSUMED: what a program adds to a directory with each write
export const bindTimeout_ms = 600_000 // DefaultBindTimeoutSeconds; scheduler/apis/config/v1/defaults.go, v1.36
