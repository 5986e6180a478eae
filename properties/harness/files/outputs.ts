/** Recognizes where one output of kubectl ends and the next begins, in a file to which several were written. */

/** Matches the lines that YAML allows without indentation: a key, an item, a comment, or part of a flow collection. */
const yamlAtMargin = /^(?:["']?[\w.@/$<-]+["']?\s*:(?:\s|$)|[-?:](?:\s|$)|---|\.\.\.|[#%{}\]&!"']|\[(?!\S+@))/
const messagePrefix = /^(?:Warning|WARNING|error|Error):\s/

/** True for a line of a warning, an error or a shell's prompt, which was captured together with YAML output. */
export const isMessage = (line: string): boolean =>
  /^\S/.test(line) && (messagePrefix.test(line) || !yamlAtMargin.test(line))

/** True for the first line of an object or of a list, as kubectl writes it in YAML. */
export const beginsYamlOutput = (line: string): boolean => /^(?:apiVersion|kind): +\S+\s*$|^items:/.test(line)

/**
 * The top-level keys of the current YAML document. kubectl writes no "---" between two outputs, so a second
 * `apiVersion`, for example, begins the next output.
 */
export class MarginKeys {
  readonly #keys = new Set<string>()

  has(key: string): boolean {
    return this.#keys.has(key)
  }

  get size(): number {
    return this.#keys.size
  }

  /**
   * True if the line repeats a top-level key, and so begins the next output. kubectl ends a list with its `kind`, so a
   * second `kind` counts only if that was the document's first key.
   */
  isRepeatedBy(line: string): boolean {
    const key = /^(apiVersion|kind|items):/.exec(line)?.[1]
    const [first] = this.#keys
    return key !== undefined && this.#keys.has(key) && (key !== "kind" || key === first)
  }

  add(line: string): void {
    const key = /^(\w+):(?:\s|$)/.exec(line)?.[1]
    if (key !== undefined) this.#keys.add(key)
  }
}

/**
 * The outputs in a text, without the messages between them. Each begins with as many empty lines as precede it in the
 * text, so that its lines keep their numbers.
 */
export const outputsIn = (text: string): ReadonlyArray<string> => {
  const outputs: Array<string> = []
  let output = ""
  let keys = new MarginKeys()
  let isJson = false
  for (const [index, line] of text.split("\n").entries()) {
    const beginsJson = line.startsWith("{")
    if (beginsJson || (isJson && beginsYamlOutput(line)) || keys.isRepeatedBy(line)) {
      outputs.push(output)
      output = "\n".repeat(index)
      keys = new MarginKeys()
      isJson = beginsJson
    }
    if (line.startsWith("---")) keys = new MarginKeys()
    keys.add(line)
    output += isMessage(line) ? "\n" : `${line}\n`
  }
  return [...outputs, output].filter((part) => /\S/.test(part))
}
