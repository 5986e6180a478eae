/** Splits a command line into words as a shell would, and refuses everything else that a shell would do with it. */
import { parse, type Word } from "unbash"

const noShell = "no shell runs this line"

/** False if a shell would substitute a variable or a result. `*.yaml` and `{a,b}` are literal, and stay as text. */
const isLiteral = ({ parts = [] }: Word): boolean =>
  parts.every((part) =>
    part.type === "DoubleQuoted"
      ? part.parts.every(({ type }) => type === "Literal")
      : !/^(?:Simple|Parameter|Command|Arithmetic)Expansion$|^ProcessSubstitution$/.test(part.type)
  )

/** The line may begin with the prompt "$ " and with "kubectl", which are left out. Throws an Error with the cause. */
export const wordsOf = (line: string): ReadonlyArray<string> => {
  const { commands, errors = [] } = parse(`kubectl ${line.replace(/^\s*(?:\$ +)?(?:kubectl(?:\s+|$))?/, "")}`)
  if (errors.length > 0) throw new Error(`invalid command line: ${errors[0]!.message}`)
  const [{ background, command }] = commands as readonly [(typeof commands)[number]]
  if (commands.length > 1 || background === true || command.type !== "Command") {
    throw new Error(`${noShell}, so it cannot have |, &, && or a second command; "prints" checks the output`)
  }
  if (command.redirects.length > 0) throw new Error(`${noShell}, so it cannot have < or >; "stdin" gives the input`)
  return command.args.map((word) => {
    if (word.type === "Word" && isLiteral(word)) return word.value
    throw new Error(`${noShell}, so ${word.text} is not expanded; write the value, or put it in single quotes`)
  })
}
