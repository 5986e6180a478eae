/** Bounds of the StatefulSet controller. */
export const workers = 5 // --concurrent-statefulset-syncs; pkg/controller/statefulset/config/v1alpha1, v1.36
export const batch_max = 500 // MaxBatchSize; pkg/controller/statefulset/stateful_set_control.go, v1.36
