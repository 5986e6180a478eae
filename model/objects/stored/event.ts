/**
 * Validates that an Event is in the namespace of its object.
 * Source: legacyValidateEvent in kubernetes pkg/apis/core/validation/events.go, v1.36.
 */
import { type Causes, invalidValue } from "#model/objects/causes.ts"
import type { Schemas } from "#model/objects/metadata.ts"

export const validateEvent = ({ eventTime, involvedObject, metadata }: Schemas["io.k8s.api.core.v1.Event"]): Causes => {
  const about = involvedObject?.namespace ?? ""
  // An Event with an eventTime comes from the newer API, which allows more namespaces.
  const isValid = about === "" ? metadata.namespace === "default" || (eventTime && metadata.namespace === "kube-system")
    : eventTime || metadata.namespace === about
  return isValid ? [] : [invalidValue("involvedObject.namespace", about, "does not match event.namespace")]
}
