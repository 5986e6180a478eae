/** Finds the notes in the source's comments that say where Plimsoll differs from Kubernetes. */
const marker = "Deviates:"
const commentPrefix = /^\s*(?:\*(?!\/)|\/\/)\s*/
const label = /^(?:Deviates|Source|Spec|States|Time|Errors):/

/**
 * Returns the notes of one file. A note ends with its comment, at an empty comment line, or at the next label.
 * @type {(source: string) => ReadonlyArray<string>}
 */
export const notesIn = (source) => {
  const lines = source.split("\n")
  return lines.flatMap((line, index) => {
    const start = line.indexOf(marker)
    if (start < 0 || !/^\s*\*|\/\*\*|\/\//.test(line.slice(0, start))) return []
    const parts = [line.slice(start + marker.length)]
    for (const next of lines.slice(index + 1)) {
      const text = next.replace(commentPrefix, "")
      if (parts.at(-1).includes("*/") || text === next || text === "" || label.test(text)) break
      parts.push(text)
    }
    const note = parts.join(" ").replace(/\*\/.*/, "").replace(/ ASSUMED\.\s*$/, "").trim()
    return [note.charAt(0).toUpperCase() + note.slice(1)]
  })
}
