/** Decides whether a simulated component alone is responsible for a violation in a run with a user's program. */
import { allReplaced, componentsIn, isNodeAgent, type Replaced } from "#model/events/replaceable.ts"
import { properties } from "#properties/kubernetes/all.ts"
import type { Broken } from "#harness/checks/violation.ts"
import { propertiesOf } from "#properties/kubernetes/replaced.ts"

type Violation = Pick<Broken, "id" | "kind"> & { readonly actor?: string | undefined }

const followsFromRules = (id: string): boolean =>
  properties.some((property) => property.id === id && property.specified !== undefined)

/** True for a violation of a statechart or of one of Kubernetes' own properties, which --all-properties adds. */
export const isOfCluster = ({ id, kind }: Violation): boolean =>
  kind === "conformance" || (kind !== "crash" && properties.some((property) => property.id === id))

const isAboutReplaced = (id: string, replaced: Replaced | undefined): boolean =>
  componentsIn(replaced).some((component) => propertiesOf(component).some((property) => property.id === id))

/**
 * False for `external/…` and `user/…`, which pass on a real program's requests. A real kubelet or kube-proxy keeps the
 * component's name as its actor, so that actor is not simulated either while the component is replaced.
 */
const isSimulatedProcess = (actor: string | undefined, replaced: Replaced | undefined): boolean => {
  const [component, instance] = actor?.split("/") ?? []
  if (instance === undefined || component === "external" || component === "user") return false
  return !(isNodeAgent(component) && component === replaced)
}

/** True if the violation is one of the decision rules of a component that the user's program replaces. */
export const breaksRulesOfProgram = ({ id }: Violation, replaced: Replaced): boolean =>
  followsFromRules(id) && isAboutReplaced(id, replaced)

/**
 * True if a simulated component breaks its own statechart or decision rules. Those judge the component by what it has
 * observed, so they must hold whatever the other clients do. That argument needs a correct store and API server: an
 * external store can show a component a history that never happened.
 */
export const breaksOwnSpecification = (violation: Violation, replaced: Replaced | undefined): boolean => {
  if (replaced === "etcd" || replaced === allReplaced) return false
  if (violation.kind === "conformance") return isSimulatedProcess(violation.actor, replaced)
  return followsFromRules(violation.id) && !isAboutReplaced(violation.id, replaced)
}
