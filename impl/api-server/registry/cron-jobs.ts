/** The strategy of CronJobs. Source: kubernetes registry/batch/cronjob/strategy.go. */
import type { Strategy } from "#impl/api-server/registry/strategy.ts"
import {
  type CronJob, defaultCronJob, validateCronJob, validateCronJobUpdate
} from "#model/objects/cron-job.ts"

export const cronjobs: Strategy<CronJob> = {
  allowsCreateOnUpdate: false,
  allowsUnconditionalUpdate: true,
  returnsDeleted: false,
  defaulted: defaultCronJob,
  prepareForCreate: (object) => ({
    ...object, status: {}
  }),
  validate: validateCronJob,
  validateUpdate: validateCronJobUpdate,
  status: { validate: validateCronJobUpdate }
}
