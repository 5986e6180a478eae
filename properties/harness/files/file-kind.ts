/** Identifies the kind of a file from its first lines, so that a command can reject it and name the right command. */
import { BadInput } from "#harness/files/bad-input.ts"
import { beginsYamlOutput, isMessage } from "#harness/files/outputs.ts"

const fileKinds = {
  trace: ["a trace", "`plimsoll show`, `replay` and `judge` take it"],
  "store history": ["the history of a store", "`plimsoll judge` takes it"],
  "saved input": ["a saved input", "`plimsoll replay` takes it"],
  "request log": ["the request log of `plimsoll serve`", "`plimsoll replay FILE --to TRACE` takes it"],
  results: ["the results of a campaign", "`plimsoll merge` takes it"],
  recording: ["a recording of a cluster", "`plimsoll judge` takes it"],
  "audit log": ["an audit log", "`plimsoll judge` takes it"],
  watch: ["the output of kubectl get --watch", "`plimsoll judge` takes it"],
  objects: ["a dump of a cluster's objects", "`plimsoll judge` takes it"],
  manifest: ["a manifest", "`plimsoll check -f FILE` takes it"],
  table: ["a table printed by kubectl", "run kubectl with `-o json`, and give that output instead"],
  history: ["a Jepsen history", "`plimsoll judge --history FILE` takes it"],
  csv: ["a CSV table", "`plimsoll check --nodes FILE --pods FILE` takes tables of nodes and pods"],
  kubeconfig: ["a kubeconfig", "`plimsoll record --kubeconfig FILE` takes it"],
  archive: ["an archive, or compressed in a format other than gzip", "unpack it first"],
  binary: ["binary data", "Plimsoll reads text, plain or gzipped"],
  log: ["the log of a container", ""],
  empty: ["empty", ""],
  json: ["JSON of a shape that Plimsoll does not know", ""],
  yaml: ["YAML of a shape that Plimsoll does not know", ""],
  text: ["text that is not JSON or YAML", ""]
} as const
export type FileKind = keyof typeof fileKinds

const firstLines = (head: string): ReadonlyArray<string> =>
  head.split("\n", 500).filter((line) => !/^\s*(?:#|$)/.test(line)).slice(0, 20)

/** True if the text begins as block YAML does, and not as JSON after a warning or a prefix such as "audit.log: ". */
export const isYaml = (head: string): boolean => {
  const [first = "", ...others] = firstLines(head)
  if (isMessage(first)) return false
  if (beginsYamlOutput(first)) return true
  if (/^(?:---(?:\s|$)|%YAML|-\s)/.test(first)) return true
  return /^\s*["']?[\w.@/-]+["']?:(?:\s|$)/.test(first) && !first.includes("{\"") &&
    !others.some((line) => line.startsWith("{"))
}

/** Matches a key in JSON, in JSON within a JSON string, or in YAML. */
const keyPattern = (name: string, value = ""): RegExp =>
  new RegExp(`(?:^|[\\s"{,])(?:${name})\\\\?"?\\s*:\\s*"?${value}`)

const beginsList = /^\s*(?:---\s+)?\{?\s*"?apiVersion"?: *"?v1"?,?\s+"?items"?:/

/** The first entry whose patterns all match names the kind of the file. */
const signatures: ReadonlyArray<readonly [FileKind, ...ReadonlyArray<RegExp>]> = [
  ["request log", /^\{"plimsoll":"requests"/],
  ["trace", keyPattern("plimsoll", "trace")],
  ["store history", keyPattern("plimsoll", "store-history")],
  ["saved input", keyPattern("plimsoll", "(?:regression|bug)")],
  ["results", keyPattern("plimsoll", "results")],
  ["recording", keyPattern("recording", "\\d")],
  ["audit log", keyPattern("auditID|AuditId|protoPayload")],
  ["audit log", keyPattern("apiVersion", "audit\\.k8s\\.io/"), keyPattern("kind", "Event")],
  // An item of a list may hold the text of a kubeconfig.
  ["objects", beginsList, keyPattern("uid"), keyPattern("resourceVersion")],
  ["kubeconfig", keyPattern("clusters|contexts|current-context"), /^kind: *["']?Config\b|"kind"\s*:\s*"Config"/m],
  ["watch", keyPattern("type", "(?:ADDED|MODIFIED|DELETED|BOOKMARK)"), keyPattern("object")],
  ["objects", keyPattern("apiVersion"), keyPattern("uid"), keyPattern("resourceVersion")],
  ["objects", keyPattern("kind", "\\w*List"), keyPattern("items", "(?:\\[\\s*\\]|null)")],
  ["manifest", keyPattern("apiVersion"), keyPattern("kind")],
  ["history", /:type\s+:(?:invoke|ok|fail|info)|\s:invoke\s/],
  ["history", keyPattern("type", ":?(?:invoke|ok|fail|info)\\b"), keyPattern("process")],
  ["saved input", keyPattern("seed"), keyPattern("operations"), keyPattern("topology")]
]

const tableHeading = /^(?:EVENT +)?(?:NAMESPACE +)?(?:NAME|LAST SEEN) {2,}[A-Z]/

/** zip, bzip2, xz, zstd and tar, as their first bytes look after decoding. */
const isArchive = (head: string): boolean => head.startsWith("PK\u0003\u0004") || /^BZh\d1AY/.test(head) ||
  head.startsWith("7zXZ", 1) || head.startsWith("(\ufffd/\ufffd") || head.startsWith("ustar", 257)

const isCsv = ([first = "", ...others]: ReadonlyArray<string>): boolean => /^sep=.$/.test(first) ||
  [",", ";", "\t"].some((separator) => {
    const [one, other] = [first, ...others].slice(0, 4).slice(-2).map((line) => line.split(separator).length)
    return one! > 1 && one === other
  })

/** `text` is `input.head`, or the whole text. Only its beginning counts: the result says nothing about validity. */
export const fileKindOf = (text: string): FileKind => {
  const head = text.slice(0, 1 << 16)
  if (!/\S/.test(head)) return "empty"
  if (isArchive(head)) return "archive"
  if ((head.slice(0, 1000).match(/[^\P{Cc}\s]|\ufffd/gu)?.length ?? 0) > Math.min(head.length, 1000) / 10) {
    return "binary"
  }
  const match = signatures.find(([, ...patterns]) => patterns.every((pattern) => pattern.test(head)))
  if (match !== undefined) return match[0]
  if (firstLines(head).some((line) => tableHeading.test(line))) return "table"
  if (/^\s*[[{]/.test(head)) return "json"
  return isYaml(head) ? "yaml" : isCsv(firstLines(head)) ? "csv" : "text"
}

/** Returns a phrase for messages, such as "a manifest". */
export const describeFileKind = (kind: FileKind): string => fileKinds[kind][0]

/** The error for a file that a command does not take. `expected` is for example "a trace or a saved input". */
export const wrongFileKindError = (name: string, kind: FileKind, expected: string): BadInput => {
  const [description, advice] = fileKinds[kind]
  return new BadInput({ message: kind === "empty" ? `${name} is empty; expected ${expected}`
    : `${name}: this is ${description}; expected ${expected}${advice === "" ? "" : `. Hint: ${advice}`}` })
}
