/** The commands with which a script prints the fields that the violated property read. */
import type { Line } from "#model/events.ts"
import type { Selection } from "#model/events/expectation.ts"
import type { Script } from "#model/events/steps.ts"
import type { ApiObject } from "#model/kinds.ts"
import { compileCel } from "#properties/framework/expectations/cel.ts"
import { readsOf } from "#properties/framework/expectations/read-values.ts"
import { isSelected } from "#properties/framework/expectations/selection.ts"
import { sourceOf } from "#properties/framework/expectations/step-conditions.ts"
import { isChange } from "#properties/framework/history.ts"
import type { Broken, ObjectRead } from "#harness/checks/violation.ts"
import { shellWord } from "#harness/shell-word.ts"
import type { Setting } from "#harness/counterexample/reproduction/setting.ts"

type Path = ObjectRead["paths"][number]

interface Stored {
  readonly resource: string
  readonly object: ApiObject
}

/** These only say which object it is. */
const identity = /^\.(?:kind|apiVersion|metadata\.(?:name|namespace|uid|resourceVersion))$|\.ownerReferences\b/

/** As kubectl's JSONPath. It ends before a key that a column cannot name. */
const columnOf = (path: Path): string => {
  const end = path.findIndex((key) => !/^[\w./-]+$/.test(String(key)))
  const keys = end < 0 ? path : path.slice(0, end)
  return keys.map((key) => (typeof key === "number" ? "[*]" : `.${key.replaceAll(".", "\\.")}`)).join("")
}

/** The selection and the CEL expression of the violated expectation or step. */
const claimOf = ({ id, line }: Broken, script: Script): readonly [Selection, string | undefined] | undefined => {
  const step = line?.chart === "run.step" ? script.steps[Number(line.entity) - 1] : undefined
  if (step !== undefined && "select" in step) return [step.select, sourceOf(step)]
  const found = script.expectations?.find(({ expectation }) => `expect.${expectation.name}` === id)?.expectation
  return found && [found.select, found.always ?? found.eventually]
}

const readsIn = (broken: Broken, script: Script, stored: ReadonlyMap<string, Stored>): ReadonlyArray<ObjectRead> => {
  if (broken.reads !== undefined) return broken.reads
  const [select, source] = claimOf(broken, script) ?? []
  const isNamed = ({ kind, metadata }: ApiObject): boolean =>
    broken.objects.some((ref) => ref.kind === kind && ref.name === metadata.name)
  return [...stored]
    .filter(([, { object }]) => (select === undefined ? isNamed(object) : isSelected(select, object)))
    .map(([uid, { object }]) => {
      const values = source === undefined ? [] : readsOf(compileCel(source).ast, object).values
      return { uid, paths: values.map(({ path }) => path) }
    })
}

/** One `kubectl get` for each kind and namespace. A Secret shows no values. */
export const fieldCommands = (
  broken: Broken,
  script: Script,
  lines: ReadonlyArray<Line>,
  setting: Setting
): ReadonlyArray<string> => {
  const stored = new Map<string, Stored>()
  for (const { entity, event } of lines) {
    if (isChange(event)) stored.set(entity, { resource: event.resource, object: event.object as ApiObject })
  }
  const reads = readsIn(broken, script, stored).filter(({ uid }) => stored.has(uid))
  const getOf = ({ uid }: ObjectRead): string => {
    const { object, resource } = stored.get(uid)!
    const { namespace } = object.metadata
    return `k get ${shellWord(resource)}${namespace === undefined ? "" : ` -n ${setting.namespace(namespace)}`}`
  }
  return [...Map.groupBy(reads, getOf)].map(([get, group]) => {
    const { resource } = stored.get(group[0]!.uid)!
    const all = [...new Set(group.flatMap(({ paths }) => paths.map(columnOf)))]
    const hasDeeper = (column: string): boolean => all.some((other) => /^[.[]/.test(other.split(column)[1] ?? ""))
    const read = all.filter((column) => column !== "" && !identity.test(column) && !hasDeeper(column))
    if (read.length === 0 || resource === "secrets") return `${get} -o wide`
    const columns = [...new Set([".metadata.name", ...read, ".metadata.deletionTimestamp"])]
    const headed = columns.map((column) => `${column.replace(/^\.(?:metadata\.)?|\\|\[\*\]/g, "")}:${column}`)
    return `${get} -o ${shellWord(`custom-columns=${headed.join(",")}`)}`
  })
}
