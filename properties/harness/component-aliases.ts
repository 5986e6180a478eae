/** The names that commands accept for a component. */
import { specifiedName } from "#model/controllers/names.ts"

/** The prefix "kube-", the suffix "controller" and all hyphens are optional. */
const spelling = (name: string): string => name.replace(/^kube-|(-?controller)+$|-/g, "")

/** True for Kubernetes' name of the component, and for the specification's. */
export const isNameOf = (component: string, name: string): boolean =>
  [component, specifiedName(component)].map(spelling).includes(spelling(name))
