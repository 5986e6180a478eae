/**
 * Reads parts of JSON text without parsing and serializing it. A recording thereby keeps each body as the server sent
 * it: the digits of numbers, the order of members, and unknown fields.
 */

const isSpace = (code: number): boolean => code === 32 || code === 10 || code === 13 || code === 9

/** The index after the string that begins at `at`, or -1 if it is unterminated. */
const afterString = (text: string, at: number): number => {
  for (let end = text.indexOf("\"", at + 1); end !== -1; end = text.indexOf("\"", end + 1)) {
    let escapes = 0
    while (text[end - 1 - escapes] === "\\") escapes++
    if (escapes % 2 === 0) return end + 1
  }
  return -1
}

/** The index after the value that begins at `at`, or -1 if it is unterminated. */
const afterValue = (text: string, at: number): number => {
  let depth = 0
  for (let i = at; i < text.length; i++) {
    switch (text[i]) {
      case "\"": {
        const after = afterString(text, i)
        if (after === -1) return -1
        if (depth === 0) return after
        i = after - 1
        break
      }
      case "{": case "[":
        depth++
        break
      case "}": case "]":
        if (depth === 0) return i
        if (--depth === 0) return i + 1
        break
      case ",":
        if (depth === 0) return i
    }
  }
  return -1
}

/** The JSON text of each of an object's members, or undefined if the text is not one complete object. */
export const membersOf = (text: string): ReadonlyMap<string, string> | undefined => {
  const members = new Map<string, string>()
  let at = 0
  const peekAfterSpace = (): string | undefined => {
    while (isSpace(text.charCodeAt(at))) at++
    return text[at]
  }
  if (peekAfterSpace() !== "{") return undefined
  at++
  if (peekAfterSpace() === "}") at++
  else {
    for (;;) {
      if (peekAfterSpace() !== "\"") return undefined
      const afterName = afterString(text, at)
      if (afterName === -1) return undefined
      const name = JSON.parse(text.slice(at, afterName)) as string
      at = afterName
      if (peekAfterSpace() !== ":") return undefined
      at++
      peekAfterSpace()
      const after = afterValue(text, at)
      if (after <= at) return undefined
      members.set(name, text.slice(at, after).trimEnd())
      at = after
      const next = peekAfterSpace()
      at++
      if (next === "}") break
      if (next !== ",") return undefined
    }
  }
  return peekAfterSpace() === undefined ? members : undefined
}

/** The value of a member, or undefined if it is absent or not a string. */
export const stringOf = (members: ReadonlyMap<string, string> | undefined, name: string): string | undefined => {
  const raw = members?.get(name)
  return raw?.startsWith("\"") === true ? JSON.parse(raw) as string : undefined
}

/** metadata.resourceVersion of an object or a list. */
export const resourceVersionOf = (object: string): string | undefined =>
  stringOf(membersOf(membersOf(object)?.get("metadata") ?? ""), "resourceVersion")

/** Removes line breaks, which JSON allows only between tokens. */
export const onOneLine = (text: string): string => text.replace(/[\r\n]+/g, "")

/** The member names that lead to a value; `undefined` stands for an array element. */
export type Path = ReadonlyArray<string | undefined>

/** Replaces each string value with the result of `rewrite`, which takes and returns JSON text. Keeps member names. */
export const rewriteStrings = (text: string, rewrite: (path: Path, json: string) => string): string => {
  const path: Array<string | undefined> = []
  let result = ""
  let copied = 0
  for (let at = 0; at < text.length; at++) {
    const character = text[at]
    if (character === "{" || character === "[") path.push(undefined)
    else if (character === "}" || character === "]") path.pop()
    else if (character === "\"") {
      const end = afterString(text, at)
      // The string is unterminated and may hold a value that `rewrite` would hide, so the rest is dropped.
      if (end === -1) return result + text.slice(copied, at)
      const json = text.slice(at, end)
      let next = end
      while (isSpace(text.charCodeAt(next))) next++
      if (text[next] === ":") path[path.length - 1] = JSON.parse(json) as string
      else {
        const rewritten = rewrite(path, json)
        if (rewritten !== json) {
          result += text.slice(copied, at) + rewritten
          copied = end
        }
      }
      at = end - 1
    }
  }
  return result + text.slice(copied)
}
