/** Keeps the paths in a generated scenario valid when the file moves. */
import { isAbsolute, posix } from "node:path"
import { isMap, isScalar, isSeq, parseDocument } from "yaml"

/** `back` leads from the new directory to the old one. */
export const movedScenarioText = (text: string, back: string): string => {
  const document = parseDocument(text)
  const sources = document.getIn(["gitops", "sources"], true)
  const paths = ["manifests", "values", "cluster", "properties", "from"].flatMap((key) => {
    const node = document.get(key, true)
    if (isSeq(node)) return node.items
    // Alone, it is a commit.
    return key === "from" ? [] : [node]
  })
  const copied = document.get("copiedFrom")
  if (isSeq(copied)) paths.push(...copied.items.filter(isMap).map((digest) => digest.get("path", true)))
  const all = [...paths, ...(isMap(sources) ? sources.items.map(({ value }) => value) : [])]
  for (const item of document.has("directory") ? [document.get("directory", true)] : all) {
    if (isScalar(item) && typeof item.value === "string" && !isAbsolute(item.value))
      item.value = posix.join(back, item.value)
  }
  return document.toString()
}
