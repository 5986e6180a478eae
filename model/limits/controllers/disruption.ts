/** Timers and bounds of the disruption controller. Source: pkg/controller/disruption/disruption.go, v1.36. */
export const workers = 1 // Run starts one worker for each queue
export const deletion_ms = 120_000 // DeletionTimeout: how long an entry stays in disruptedPods
export const staleCondition_ms = 120_000 // stalePodDisruptionTimeout: until a live pod's DisruptionTarget is reset
