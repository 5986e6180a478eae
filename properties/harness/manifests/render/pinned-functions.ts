/**
 * Helm has no setting for its clock or its randomness. So that one seed gives one result, a copy of the chart gets
 * fixed expressions in place of such functions. Each takes the same arguments, and every line keeps its number.
 *
 * Deviates: the calls in values that `tpl` renders stay as they are.
 */
import { createHash } from "node:crypto"
import { mkdtempSync, readFileSync, statSync, writeFileSync } from "node:fs"
import { basename, dirname, join } from "node:path"
import { globSync } from "tinyglobby"
import { epoch_ms } from "#model/limits.ts"
import { type Rewrite, rewrittenArchive } from "#harness/manifests/render/chart-archive.ts"
import { copyChart } from "#harness/manifests/render/dependencies.ts"
import { actionsIn, type Token } from "#harness/manifests/render/template-actions.ts"
import { hasOwnOutput } from "#harness/files/own-output.ts"

export interface Pinning {
  /** The number of Helm commands before this one (default: 0). Each gets a later time. */
  readonly command?: number
  /** Also replaces random text, keys and certificates. One call in a template then always gives the same text. */
  readonly pinsText?: boolean
}

interface Edit {
  readonly offset: number
  readonly removed: number
  readonly inserted: string
}

/** A day, an hour, a minute and a second, so that the time changes in each usual format. */
const betweenCommands_ms = 90_061_000
const randomText_max = 256
const archiveDepth_max = 4

const certificateFunctions = /^(?:gen(?:CA|SelfSignedCert|SignedCert)(?:WithKey)?|buildCustomCert)$/

/** `site` identifies the call. */
const textFor = (site: string, alphabet: string): string => {
  const bytes = createHash("shake256", { outputLength: randomText_max }).update(site).digest()
  return [...bytes].map((byte) => alphabet[byte % alphabet.length]).join("")
}

const textReplacement = (name: string, site: string): string | undefined => {
  // The precision of the format is the length, which is the function's only argument.
  const prefixOf = (alphabet: string): string => `printf "%.[2]*[1]s" "${textFor(site, alphabet)}"`
  if (/^rand(?:Alpha|AlphaNum|Ascii)$/.test(name)) return prefixOf("bcdghjkmpqvwxz")
  if (name === "randNumeric") return prefixOf("123456789")
  if (name === "uuidv4") return `"${textFor(site, "abcdef").slice(0, 8)}-0000-4000-8000-000000000000"`
  // Keys and password hashes also take most of the time of a rendering.
  if (certificateFunctions.test(name)) return String.raw`dict "Cert" "a\ncertificate\n" "Key" "a\nkey\n"`
  if (name === "genPrivateKey") return String.raw`printf "%[1]s" "a\nkey\n"`
  if (["bcrypt", "encryptAES", "htpasswd", "randBytes"].includes(name)) return `printf "%[1]s" "c3RhbmQtaW4h"`
  return undefined
}

const replacementOf = (name: string, site: string, { command = 0, pinsText }: Pinning): string | undefined => {
  if (name === "now") {
    const time = new Date(epoch_ms + command * betweenCommands_ms).toISOString()
    return `(toDate "2006-01-02T15:04:05Z07:00" "${time}")`
  }
  if (name === "randInt") return "min"
  if (name === "shuffle") return "toString"
  return pinsText === true ? textReplacement(name, site) : undefined
}

/** The offset after the last argument of the call that begins with the first token. */
const endOfCall = (tokens: ReadonlyArray<Token>): number => {
  let depth = 0
  let end = 0
  for (const { offset, text } of tokens) {
    if (depth === 0 && (text === ")" || text === "|")) break
    if (text === "(") depth++
    if (text === ")") depth--
    end = offset + text.length
  }
  return end
}

const editsIn = (tokens: ReadonlyArray<Token>, file: string, pinning: Pinning): ReadonlyArray<Edit> =>
  tokens.flatMap(({ offset, text }, index) => {
    // The keys of a mapping come in a random order.
    if (text === "keys") return { offset: endOfCall(tokens.slice(index)), removed: 0, inserted: " | sortAlpha" }
    const inserted = replacementOf(text, `${file}:${offset}`, pinning)
    return inserted === undefined ? [] : { offset, removed: text.length, inserted }
  })

const pinnedText = (text: string, file: string, pinning: Pinning): string =>
  actionsIn(text)
    .flatMap(({ tokens }) => editsIn(tokens, file, pinning))
    .toSorted((a, b) => b.offset - a.offset)
    .reduce((all, { inserted, offset, removed }) => all.slice(0, offset) + inserted + all.slice(offset + removed), text)

const rewriteFor =
  (pinning: Pinning, depth: number): Rewrite =>
  (path, content) => {
    if (path.endsWith(".tgz")) {
      return depth < archiveDepth_max ? rewrittenArchive(content, rewriteFor(pinning, depth + 1)) : undefined
    }
    if (!/(?:^|\/)templates\//.test(path)) return undefined
    const text = content.toString("latin1")
    const pinned = pinnedText(text, path, pinning)
    return pinned === text ? undefined : Buffer.from(pinned, "latin1")
  }

/** The chart, or a copy of it below `scratch` if it calls such a function or contains Plimsoll's own output. */
export const withPinnedFunctions = (chart: string, pinning: Pinning, scratch: () => string): string => {
  const isPackaged = statSync(chart).isFile()
  const home = isPackaged ? dirname(chart) : chart
  const files = isPackaged ? [basename(chart)] : globSync(["templates/**", "charts/**"], { cwd: chart })
  const changed = files.flatMap((file) => {
    const content = rewriteFor(pinning, 0)(file, readFileSync(join(home, file)))
    return content === undefined ? [] : { file, content }
  })
  if (changed.length === 0 && (isPackaged || !hasOwnOutput(chart))) return chart
  const copy = mkdtempSync(join(scratch(), "chart-"))
  if (!isPackaged) copyChart(chart, copy, (path) => !changed.some(({ file }) => join(chart, file) === join(path)))
  for (const { content, file } of changed) writeFileSync(join(copy, file), content)
  return isPackaged ? join(copy, basename(chart)) : copy
}
