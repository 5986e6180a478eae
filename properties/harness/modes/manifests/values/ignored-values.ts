/** Warnings about keys of values.yaml that the templates do not heed. */
import { join } from "node:path"
import type { ChartKeys, Key } from "#harness/modes/manifests/values/chart-keys.ts"
import type { Found } from "#harness/modes/manifests/values/problems.ts"
import { keyText, valueAt } from "#harness/modes/manifests/values/setting.ts"
import type { Use } from "#harness/modes/manifests/values/template-uses.ts"

const unreadKey = ({ candidates, path }: Key, { directory, lineOf }: ChartKeys): Found => ({
  problem: {
    key: keyText(path),
    id: "values.unused",
    message: `the output stays the same, and no template reads ${keyText(path)}`,
    source: { file: join(directory, "values.yaml"), line: lineOf(path) },
    blame: "never"
  },
  smallest: candidates.slice(0, 1),
  isViolation: false
})

/** True for `if .Values.a` where `.Values.a.enabled` is meant: a mapping with a key is always true. */
const ignoresSwitch = ({ consumer, path, statement }: Use, { defaults, templates }: ChartKeys): boolean => {
  const isWholeCondition = consumer === "if" && statement.tokens.length === 2 && statement.tokens[0]!.text === "if"
  if (!isWholeCondition || typeof valueAt(defaults, [...path, "enabled"]) !== "boolean") return false
  const isInside = ({ conditions }: Use): boolean => conditions.some((one) => keyText(one.path) === keyText(path))
  return !templates.usesOf([...path, "enabled"]).some(isInside) && !templates.isCopied(path)
}

const ignoredSwitch = ({ path, statement }: Use, { defaults, directory }: ChartKeys): Found => {
  const switchPath = [...path, "enabled"]
  return {
    problem: {
      key: `${statement.file}:${statement.line}`,
      id: "values.ignored-switch",
      message: `the condition is true although ${keyText(switchPath)} is false, because it tests the whole mapping`,
      source: { file: join(directory, statement.file), line: statement.line },
      blame: "never"
    },
    smallest: valueAt(defaults, switchPath) === true ? [{ path: switchPath, value: false, trust: "choice" }] : [],
    isViolation: false
  }
}

/** `idle` are the declared keys that changed no rendering. */
export const ignoredValues = (chart: ChartKeys, idle: ReadonlyArray<Key>): ReadonlyArray<Found> => [
  ...chart.templates.uses.filter((use) => ignoresSwitch(use, chart)).map((use) => ignoredSwitch(use, chart)),
  ...idle.filter(({ isRead }) => !isRead).map((key) => unreadKey(key, chart))
]
