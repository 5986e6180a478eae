/** Says which fields of a real cluster's objects a gap of the table can change. */
import { builtInKind } from "#model/kinds/catalogue.ts"
import { allRows } from "#model/objects/fields.ts"
import type { Gap, Step } from "#model/objects/fields/row.ts"

const ofStart = ["pods status.phase", "pods status.containerStatuses", "pods status.initContainerStatuses"]

const byStep: Readonly<Partial<Record<Step, ReadonlyArray<string>>>> = {
  admission: ["pods status.phase", "pods status.reason"],
  scheduling: ["pods spec.nodeName"],
  start: ofStart
}

const namesByStep: Readonly<Partial<Record<Step, string>>> = {
  admission: "rare rejections of a pod",
  scheduling: "rare obstacles to scheduling",
  start: "rare failures of a container's start"
}

export const featureOf = ({ decides, feature, says }: Gap): string => feature ?? namesByStep[decides] ?? says

/** Each is a resource, or one of its fields, as "pods status.phase". */
export const changesOf = ({ changes, decides }: Gap): ReadonlyArray<string> => changes ?? byStep[decides] ?? []

export const changedResources = (gap: Gap): ReadonlyArray<string> => changesOf(gap).map((one) => one.split(" ")[0]!)

/** `changed` is as "pods status", and `field` is named by its kind, as "Pod status.containerStatuses[].ready". */
export const isWithin = (field: string, changed: string): boolean => {
  const [resource = "", path = ""] = changed.replaceAll("[]", "").split(" ")
  return field.replaceAll("[]", "").startsWith(`${builtInKind(resource)?.kind} ${path}`)
}

export const canChange = (gap: Gap, field: string): boolean => changesOf(gap).some((one) => isWithin(field, one))

/** Each gap once, however many rows have it. */
export const allGaps: ReadonlyArray<Gap> = Array.from(
  Map.groupBy(
    allRows.flatMap(({ gaps }) => gaps),
    ({ says }) => says
  ).values(),
  ([first]) => first!
)
