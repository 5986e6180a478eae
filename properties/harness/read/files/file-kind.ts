/** Identifies the kind of a file from its first lines, so that a command can reject it and name the right command. */
import { BadInput } from "#properties/harness/read/files/bad-input.ts"

const sorts = {
  trace: ["a trace", "`plimsoll show`, `replay` and `judge` take it"],
  "saved input": ["a saved input", "`plimsoll replay` takes it"],
  results: ["the results of a campaign", "`plimsoll merge` takes it"],
  recording: ["a recording of a cluster", "`plimsoll judge` takes it"],
  "audit log": ["an audit log", "`plimsoll judge` takes it"],
  watch: ["the output of kubectl get --watch", "`plimsoll judge` takes it"],
  objects: ["a dump of a cluster's objects", "`plimsoll judge` takes it"],
  manifest: ["a manifest", "no command runs manifests yet. To check its objects, apply it to a cluster and give " +
    "`plimsoll judge` a recording, or the output of `kubectl get -o json`"],
  table: ["a table printed by kubectl", "run kubectl with `-o json`, and give the output to `plimsoll judge`"],
  history: ["a Jepsen history", "`plimsoll judge --history FILE` takes it"],
  csv: ["a CSV table", "`plimsoll check --nodes FILE --pods FILE` takes tables of nodes and pods"],
  kubeconfig: ["a kubeconfig", "`plimsoll record --kubeconfig FILE` takes it"],
  archive: ["an archive, or compressed in a format other than gzip", "unpack it first"],
  binary: ["binary data", "Plimsoll reads text, plain or gzipped"],
  empty: ["empty", ""],
  json: ["JSON of a shape that Plimsoll does not know", ""],
  yaml: ["YAML of a shape that Plimsoll does not know", ""],
  text: ["text that is not JSON or YAML", ""]
} as const
export type Sort = keyof typeof sorts

const firstLines = (head: string): ReadonlyArray<string> =>
  head.split("\n", 500).filter((line) => !/^\s*(?:#|$)/.test(line)).slice(0, 20)

/** True if the text begins as block YAML does, and not as JSON after a warning or a prefix such as "audit.log: ". */
export const isYaml = (head: string): boolean => {
  const [first = "", ...others] = firstLines(head)
  if (/^(?:---(?:\s|$)|%YAML|-\s)/.test(first)) return true
  return /^\s*["']?[\w.@/-]+["']?:(?:\s|$)/.test(first) && !first.includes("{\"") &&
    !others.some((line) => line.startsWith("{"))
}

/** Matches a key in JSON, in JSON within a JSON string, or in YAML. */
const key = (name: string, value = ""): RegExp => new RegExp(`(?:^|[\\s"{,])(?:${name})\\\\?"?\\s*:\\s*"?${value}`)

/** The first entry whose patterns all match names the sort. */
const signs: ReadonlyArray<readonly [Sort, ...ReadonlyArray<RegExp>]> = [
  ["trace", key("plimsoll", "trace")],
  ["saved input", key("plimsoll", "(?:regression|bug)")],
  ["results", key("plimsoll", "results")],
  ["recording", key("recording", "\\d")],
  ["audit log", key("auditID|AuditId|protoPayload")],
  ["audit log", key("apiVersion", "audit\\.k8s\\.io/"), key("kind", "Event")],
  ["kubeconfig", key("clusters|contexts|current-context"), key("kind", "Config\\b")],
  ["watch", key("type", "(?:ADDED|MODIFIED|DELETED|BOOKMARK)"), key("object")],
  ["objects", key("apiVersion"), key("uid"), key("resourceVersion")],
  ["objects", key("kind", "\\w*List"), key("items", "(?:\\[\\s*\\]|null)")],
  ["manifest", key("apiVersion"), key("kind")],
  ["history", /:type\s+:(?:invoke|ok|fail|info)|\s:invoke\s/],
  ["history", key("type", ":?(?:invoke|ok|fail|info)\\b"), key("process")],
  ["saved input", key("seed"), key("operations"), key("topology")]
]

/** zip, bzip2, xz, zstd and tar, as their first bytes look after decoding. */
const isArchive = (head: string): boolean => head.startsWith("PK\u0003\u0004") || /^BZh\d1AY/.test(head) ||
  head.startsWith("7zXZ", 1) || /^\([\ufffd\u00b5]\/[\ufffd\u00fd]/.test(head) || head.startsWith("ustar", 257)

const isCsv = ([first = "", ...others]: ReadonlyArray<string>): boolean => /^sep=.$/.test(first) ||
  [",", ";", "\t"].some((separator) => {
    const [one, other] = [first, ...others].slice(0, 4).slice(-2).map((line) => line.split(separator).length)
    return one! > 1 && one === other
  })

/** `text` is `input.head`, or the whole text. Only its beginning counts: the result says nothing about validity. */
export const sortOf = (text: string): Sort => {
  const head = text.slice(0, 1 << 16)
  if (!/\S/.test(head)) return "empty"
  if (isArchive(head)) return "archive"
  if ((head.slice(0, 1000).match(/[^\P{Cc}\s]|\ufffd/gu)?.length ?? 0) > Math.min(head.length, 1000) / 10) {
    return "binary"
  }
  const signed = signs.find(([, ...patterns]) => patterns.every((pattern) => pattern.test(head)))
  if (signed !== undefined) return signed[0]
  if (/^(?:EVENT +)?(?:NAMESPACE +)?(?:NAME|LAST SEEN) {2,}[A-Z]/.test(head)) return "table"
  if (/^\s*[[{]/.test(head)) return "json"
  return isYaml(head) ? "yaml" : isCsv(firstLines(head)) ? "csv" : "text"
}

/** "a manifest". */
export const describeSort = (sort: Sort): string => sorts[sort][0]

/** The error for a file that a command does not take. `expected` is for example "a trace or a saved input". */
export const wrongSort = (name: string, sort: Sort, expected: string): BadInput => {
  const [what, advice] = sorts[sort]
  return new BadInput({ message: sort === "empty" ? `${name} is empty; expected ${expected}`
    : `${name}: this is ${what}; expected ${expected}${advice === "" ? "" : `. Hint: ${advice}`}` })
}
