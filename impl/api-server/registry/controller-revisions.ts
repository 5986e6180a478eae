/** The strategy of ControllerRevisions. Source: kubernetes registry/apps/controllerrevision/strategy.go. */
import type { Strategy } from "#impl/api-server/registry/strategy.ts"
import {
  type ControllerRevision, validateControllerRevision, validateControllerRevisionUpdate
} from "#model/objects/controller-revision.ts"

export const controllerrevisions: Strategy<ControllerRevision> = {
  allowsCreateOnUpdate: false,
  allowsUnconditionalUpdate: true,
  returnsDeleted: false,
  prepareForCreate: (object) => object,
  validate: validateControllerRevision,
  validateUpdate: validateControllerRevisionUpdate
}
