/** Finds the parts of a Secret's value that other objects may copy, such as the password inside a URL. */

export interface Part {
  readonly text: string
  readonly isCredential: boolean
}

const credentialWord = /(?:pass(?:word|wd|phrase)?|pwd|token|secret|auth|pin|credentials?)$/i
const credentialKey = /(?:api|access|private|secret|encryption)[-_.]?key$/i

/** True if a key with this name holds a password or a token, however short or common its value is. */
export const namesCredential = (key: string): boolean =>
  (credentialWord.test(key) || credentialKey.test(key)) && !/^existing/i.test(key)

// The lengths are bounded, so that the search stays linear.
/** "user:password@" in a URL or a data source name, and the token after a scheme of HTTP authentication. */
const embeddedCredential = /(?<![^\s"'=/])[^\s"'=/:@]{0,256}:([^\s"'/]{1,256})@|\b(?:Bearer|Basic) ([^\s"']{1,4096})/g
/** An assignment in JSON, YAML, a file of settings, a connection string or a query. Its value may hold another. */
const assignment =
  /(?<![\w.-])([\w.-]{1,64})["']? {0,8}[:=] {0,8}(?="([^"\n]{1,4096})"|'([^'\n]{1,4096})'|([^\s"']{1,4096}))/g

const decoded = (text: string): string => new URLSearchParams(`a=${text.replaceAll("+", "%2B")}`).get("a")!

export const partsOf = (value: string): ReadonlyArray<Part> => {
  const credentials = Array.from(value.matchAll(embeddedCredential), ([, password, token]) => password ?? token!)
  const settings: Array<string> = []
  const isFile = /\s/.test(value.trim())
  for (const [, key = "", ...quotings] of value.matchAll(assignment)) {
    const [inDouble, inSingle, plain = ""] = quotings
    const text = inDouble ?? inSingle ?? plain.replace(/,$/, "")
    // A separator may end the value, or belong to it.
    if (namesCredential(key)) credentials.push(text, plain.split(/[;&,]/)[0]!)
    else if (isFile) settings.push(text)
  }
  return [
    ...[...credentials, ...credentials.map(decoded)].map((text) => ({ text, isCredential: true })),
    ...settings.map((text) => ({ text, isCredential: false }))
  ]
}
