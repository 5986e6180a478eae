/** The strategy of DaemonSets. Source: kubernetes registry/apps/daemonset/strategy.go. */
import type { Strategy } from "#impl/api-server/registry/strategy.ts"
import {
  type DaemonSet, defaultDaemonSet, templateGenerationAnnotation, validateDaemonSet, validateDaemonSetStatusUpdate,
  validateDaemonSetUpdate
} from "#model/objects/daemon-set.ts"
import { equal } from "#model/objects/equality.ts"

const generationOf = ({ metadata }: DaemonSet): number =>
  Math.max(1, Number.parseInt(metadata.annotations?.[templateGenerationAnnotation] ?? "", 10) || 1)
const withGeneration = (set: DaemonSet, generation: number): DaemonSet => ({ ...set, metadata:
  { ...set.metadata, annotations: { ...set.metadata.annotations, [templateGenerationAnnotation]: `${generation}` } } })

export const daemonsets: Strategy<DaemonSet> = {
  allowsCreateOnUpdate: false,
  allowsUnconditionalUpdate: true,
  returnsDeleted: false,
  defaulted: defaultDaemonSet,
  prepareForCreate: (set) => ({ ...withGeneration(set, generationOf(set)),
    status: { currentNumberScheduled: 0, desiredNumberScheduled: 0, numberMisscheduled: 0, numberReady: 0 } }),
  validate: validateDaemonSet,
  prepareForUpdate: (set, existing) =>
    withGeneration(set, generationOf(existing) + Number(!equal(set.spec.template, existing.spec.template))),
  validateUpdate: validateDaemonSetUpdate,
  status: {
    prepare: (set, existing) => withGeneration(set, generationOf(existing)), validate: validateDaemonSetStatusUpdate
  }
}
