/** Bounds of the CronJob controller. */
export const workers = 5 // --concurrent-cron-job-syncs; cronjob/config/v1alpha1/defaults.go, v1.36
export const scheduleDelay_ms = 100 // nextScheduleDelta; cronjob_controllerv2.go, v1.36
