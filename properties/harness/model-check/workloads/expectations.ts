/** Turns a user's expectations into properties of the search. One with a deadline has none, since time stands still. */
import { hasAllMachines } from "#model/composition/properties.ts"
import { type Stored, topologyKeys } from "#model/composition/requests.ts"
import type { Moment, RuleProperty } from "#model/composition/scope.ts"
import type { Expectation } from "#model/events/expectation.ts"
import type { ApiObject, Resource } from "#model/kinds.ts"
import { compileCel } from "#properties/framework/expectations/cel.ts"
import { foundText, isSelected, selectionText } from "#properties/framework/expectations/selection.ts"
import { isExpectationsFile, placedExpectations, readExpectationItems } from "#harness/files/expectations.ts"
import { unfaithfulFieldIn } from "#harness/model-check/workloads/unfaithful-fields.ts"

const resources: Readonly<Record<string, Resource>> = {
  Pod: "pods",
  ReplicaSet: "replicasets",
  Deployment: "deployments",
  StatefulSet: "statefulsets",
  DaemonSet: "daemonsets",
  PodDisruptionBudget: "poddisruptionbudgets"
}

/** The expectations in the file of --properties. A module of properties has none. */
export const expectationsOf = (file: string | undefined): ReadonlyArray<Expectation> => {
  if (file === undefined || !isExpectationsFile(file)) return []
  return placedExpectations(readExpectationItems(file)).map(({ expectation }) => expectation)
}

export const idOf = ({ name }: Expectation): string => `expect.${name}`
const sourceOf = ({ always, eventually }: Expectation): string => (always ?? eventually!).trim()

export const isOverSet = (expectation: Expectation): boolean => compileCel(sourceOf(expectation)).isOverSet

/** True if it can tell nodes apart. A DaemonSet's pod has its node in its affinity, and any pod its zone in a label. */
export const readsNodeNames = (expectation: Expectation): boolean =>
  /nodeName|affinity|labels/.test(sourceOf(expectation)) ||
  topologyKeys.some((key) => JSON.stringify(expectation.select).includes(key))

/** Says why a search without a violation does not decide the expectation. */
export const gapOf = (expectation: Expectation, hasMinReady: boolean): string | undefined => {
  const unfaithful = unfaithfulFieldIn(sourceOf(expectation), resources[expectation.select.kind]!, hasMinReady)
  if (unfaithful === undefined) return undefined
  const cause = unfaithful.lacks === undefined ? "" : `: it lacks ${unfaithful.lacks}`
  return `${idOf(expectation)} reads the field ${unfaithful.field}, which the search does not model in full${cause}`
}

export const whyUnsearchable = ({ select, within }: Expectation): string | undefined => {
  if (within !== undefined) return "it has a deadline, and time stands still in the search"
  return Object.hasOwn(resources, select.kind) ? undefined : `the search has no objects of the kind ${select.kind}`
}

/** `onError` receives what the expression throws, such as for a field that the search leaves out. */
export const propertyOf = (expectation: Expectation, onError: (message: string) => void): RuleProperty => {
  const { always, from, select } = expectation
  const source = sourceOf(expectation)
  const expression = compileCel(source)
  const described = {
    id: idOf(expectation),
    says: `${selectionText(select)}: ${always === undefined ? "eventually" : "always"} ${source}`
  }
  const problemOf = (objects: ReadonlyArray<ApiObject>): string | undefined => {
    try {
      if (expression.test(expression.isOverSet ? objects : objects[0]!)) return undefined
      return foundText(expression, objects) || "the expression is false"
    } catch (error) {
      onError((error as Error).message)
      return undefined
    }
  }
  const isOfFirstTrue = always !== undefined && from !== "start"
  if (isOfFirstTrue && !expression.isOverSet) {
    const isChosen = (object: Stored): object is ApiObject =>
      object.kind !== "Machine" && isSelected(select, object as ApiObject)
    return {
      ...described,
      kind: "update",
      applies: (before) => isChosen(before) && problemOf([before]) === undefined,
      problem: (after) => (isChosen(after) ? problemOf([after]) : undefined)
    }
  }
  const selectedIn = ({ objects }: Moment): ReadonlyArray<ApiObject> =>
    (objects[resources[select.kind]!].all() as ReadonlyArray<ApiObject>).filter((object) => isSelected(select, object))
  const problem = (moment: Moment): string | undefined => {
    const selected = selectedIn(moment)
    if (expression.isOverSet) return problemOf(selected)
    return selected.map((object) => problemOf([object])).find((found) => found !== undefined)
  }
  if (always === undefined) return { ...described, kind: "eventually", applies: hasAllMachines, problem }
  const hasObject = (moment: Moment): boolean => expression.claimsAbsence || selectedIn(moment).length > 0
  if (!isOfFirstTrue) return { ...described, kind: "always", applies: hasObject, problem }
  return {
    ...described,
    kind: "stays",
    applies: (moment) => hasObject(moment) || problem(moment) !== undefined,
    problem
  }
}
