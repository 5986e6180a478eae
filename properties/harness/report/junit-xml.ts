/** Writes JUnit XML: one test suite with its test cases. It keeps to the schema of Jenkins' xUnit plugin. */

export interface Case {
  readonly name: string
  /** The class name is "plimsoll.<group>". */
  readonly group: string
  /** The claim's sentence, which is written as the output of the test case. */
  readonly says?: string
  /** Absent if the test case passed. */
  readonly outcome?: { readonly as: "failure" | "error" | "skipped"; readonly message: string; readonly text: string }
}

const entities = new Map([["&", "&amp;"], ["<", "&lt;"], [">", "&gt;"], ["\"", "&quot;"]])

/** Escapes markup. Control characters, lone surrogates, U+FFFE and U+FFFF become visible "\u001b" sequences. */
const escaped = (text: string): string => text.replace(/[&<>"\p{Cc}\p{Cs}\ufffe\uffff]/gu, (character) =>
  character === "\n" || character === "\t" ? character
    : entities.get(character) ?? `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`)

const testCase = ({ group, name, outcome, says }: Case): string => {
  const openingTag = `    <testcase classname="plimsoll.${escaped(group)}" name="${escaped(name)}"`
  const children = [
    ...outcome === undefined ? []
      : [`<${outcome.as} message="${escaped(outcome.message)}">${escaped(outcome.text)}</${outcome.as}>`],
    ...says === undefined ? [] : [`<system-out>${escaped(says)}</system-out>`]
  ]
  return children.length === 0 ? `${openingTag}/>`
    : `${openingTag}>\n      ${children.join("\n      ")}\n    </testcase>`
}

export const document = (name: string, cases: ReadonlyArray<Case>, time_s?: string): string => {
  const count = (as: string): number => cases.filter(({ outcome }) => outcome?.as === as).length
  const counts = `tests="${cases.length}" failures="${count("failure")}" errors="${count("error")}"` +
    (time_s === undefined ? "" : ` time="${time_s}"`)
  return [
    "<?xml version=\"1.0\" encoding=\"UTF-8\"?>", `<testsuites ${counts}>`,
    `  <testsuite name="${escaped(name)}" ${counts} skipped="${count("skipped")}">`, ...cases.map(testCase),
    "  </testsuite>", "</testsuites>", ""
  ].join("\n")
}
