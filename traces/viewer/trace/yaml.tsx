/** Shows a value as YAML, and the difference between two values. */
import { diffLines } from "diff"
import type { JSX } from "preact"
import { stringify } from "yaml"

const yamlOf = (value: unknown): string =>
  value === undefined ? "" : stringify(value, { lineWidth: 0, aliasDuplicateObjects: false })

export const Yaml = ({ value }: { value: unknown }): JSX.Element => <pre class="yaml">{yamlOf(value)}</pre>

interface DiffLine { readonly sign: "+" | "-" | " "; readonly text: string }

/** The indentation of a line's content. An item of a list counts as outside its own fields. */
const depthOf = ({ text }: DiffLine): number => /^ */.exec(text)![0].length

/** The indexes of the changed lines, and of the lines that enclose them. */
const changesWithParents = (lines: ReadonlyArray<DiffLine>): ReadonlySet<number> => {
  const kept = new Set<number>()
  const parents: Array<number> = []
  for (const [i, line] of lines.entries()) {
    while (parents.length > 0 && depthOf(lines[parents.at(-1)!]!) >= depthOf(line)) parents.pop()
    parents.push(i)
    if (line.sign !== " ") for (const parent of parents) kept.add(parent)
  }
  return kept
}

const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null && !Array.isArray(value)

/** Gives the keys of `value` the order of those of `model`. Clients serialize one object in different orders. */
const orderedLike = (value: unknown, model: unknown): unknown => {
  if (Array.isArray(value) && Array.isArray(model)) {
    return value.map((item, index) => orderedLike(item, model[index] ?? model[0]))
  }
  if (!isRecord(value) || !isRecord(model)) return value
  const keys = Object.keys({ ...model, ...value }).filter((key) => Object.hasOwn(value, key))
  return Object.fromEntries(keys.map((key) => [key, orderedLike(value[key], model[key])]))
}

/** Either value may be undefined, for an object that does not exist. */
export const YamlDiff = ({ after, before, isWhole = false }: {
  before: unknown; after: unknown; isWhole?: boolean
}): JSX.Element => {
  const old = orderedLike(before, after)
  const lines = diffLines(yamlOf(old), yamlOf(after)).flatMap(({ added, removed, value }) =>
    value.replace(/\n$/, "").split("\n").map((text): DiffLine => ({ sign: added ? "+" : removed ? "-" : " ", text })))
  const kept = changesWithParents(lines)
  return (
    <pre class="yaml">{lines.filter((_, i) => isWhole || kept.has(i)).map(({ sign, text }) => {
      const Tag = sign === "+" ? "ins" : sign === "-" ? "del" : "span"
      return <Tag>{sign} {text}{"\n"}</Tag>
    })}</pre>
  )
}
