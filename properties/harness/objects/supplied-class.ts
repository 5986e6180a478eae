/** Recognises the default StorageClass that Plimsoll adds to a user's objects. A real cluster has one of its own. */
import type { ScriptObject } from "#model/events/steps.ts"
import { defaultClassAnnotation } from "#model/objects/storage-class.ts"
import { driver } from "#model/objects/volume-constants.ts"
import { fieldOf } from "#harness/objects/demand.ts"

export const isSuppliedClass = (object: ScriptObject): boolean =>
  object["provisioner"] === driver && Object(fieldOf(object, "metadata.annotations"))[defaultClassAnnotation] === "true"
