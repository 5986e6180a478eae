/**
 * The defaults and validation of a ReplicationController, without those of its pod spec.
 * Source: kubernetes apis/core/v1/defaults.go, apis/core/validation ValidateReplicationControllerSpec, v1.36.
 */
import { type Causes, invalidValue, notNegative, required } from "#model/objects/causes.ts"
import type { Schemas } from "#model/objects/metadata.ts"

type Controller = Schemas["io.k8s.api.core.v1.ReplicationController"]

export const defaultReplicationController = (given: Controller): Controller => {
  const labels = given.spec?.template?.metadata?.labels
  return { ...given, metadata: { ...labels && { labels }, ...given.metadata },
    spec: { replicas: 1, ...labels && { selector: labels }, ...given.spec } }
}

export const validateReplicationController = ({ spec: { replicas, selector, template } = {} }: Controller): Causes => {
  const labels = template?.metadata?.labels ?? {}
  return [
    ...selector === undefined ? [required("spec.selector")] : [], ...notNegative("spec.replicas", replicas),
    ...template === undefined ? [required("spec.template")]
      : Object.entries(selector ?? {}).every(([key, value]) => labels[key] === value) ? []
        : [invalidValue("spec.template.metadata.labels", labels, "`selector` does not match template `labels`")]
  ]
}
