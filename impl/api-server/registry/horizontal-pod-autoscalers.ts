/** The strategy of autoscalers. Source: registry/autoscaling/horizontalpodautoscaler/strategy.go. */
import type { Strategy } from "#impl/api-server/registry/strategy.ts"
import {
  defaultHorizontalPodAutoscaler, type HorizontalPodAutoscaler, validateHorizontalPodAutoscaler,
  validateHorizontalPodAutoscalerUpdate
} from "#model/objects/horizontal-pod-autoscaler.ts"

export const horizontalpodautoscalers: Strategy<HorizontalPodAutoscaler> = {
  allowsCreateOnUpdate: false,
  allowsUnconditionalUpdate: true,
  returnsDeleted: false,
  defaulted: defaultHorizontalPodAutoscaler,
  prepareForCreate: (object) => ({
    ...object, status: { desiredReplicas: 0 }
  }),
  validate: validateHorizontalPodAutoscaler,
  validateUpdate: validateHorizontalPodAutoscalerUpdate,
  status: { validate: validateHorizontalPodAutoscalerUpdate }
}
