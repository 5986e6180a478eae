/** The strategy of DaemonSets. Source: kubernetes registry/apps/daemonset/strategy.go. */
import type { Strategy } from "#impl/api-server/registry/strategy.ts"
import {
  type DaemonSet, validateDaemonSet, validateDaemonSetUpdate
} from "#model/objects/daemon-set.ts"

export const daemonsets: Strategy<DaemonSet> = {
  allowsCreateOnUpdate: false,
  allowsUnconditionalUpdate: true,
  returnsDeleted: false,
  prepareForCreate: (object) => ({
    ...object, status: { currentNumberScheduled: 0, numberMisscheduled: 0, desiredNumberScheduled: 0, numberReady: 0 }
  }),
  validate: validateDaemonSet,
  validateUpdate: validateDaemonSetUpdate,
  status: { validate: validateDaemonSetUpdate }
}
