/** The form of the export's longer texts: "\n\n" separates paragraphs, and "\n- " begins an item of a list. */

/** Joins the lines that the source has wrapped. */
export const unwrapped = (text: string): string =>
  text
    .split(/\n\s*\n/)
    .map((paragraph) =>
      paragraph
        .split(/\n\s*(?=- )/)
        .map((line) => line.replace(/\s+/g, " ").trim())
        .join("\n")
    )
    .join("\n\n")

/** Drops the sentences and clauses that send a contributor to a source file. A reader of the export has none. */
export const withoutFileNames = (text: string): string => {
  if (!/\.ts\b/.test(text)) return text
  const parts = text.replace(/ \([^()]*\.ts\)/g, "").split(/(?<=[.;]) /)
  return parts
    .filter((part) => !/\.ts\b/.test(part))
    .join(" ")
    .replace(/;(?=$| [A-Z])/g, ".")
}
