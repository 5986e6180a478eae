/** Finds the values of Secrets in what a command printed and wrote. In tests, each value starts with "canary-". */
import { globSync, readFileSync, rmSync, statSync } from "node:fs"
import { join } from "node:path"
import { gunzipSync } from "node:zlib"
import { type Invocation, type Invoked, invoke } from "#properties/testing/invocations.ts"

const canary = new RegExp(`canary-|${btoa("canary")}`)

/** A page has its data as gzip in base64. */
export const unpacked = (text: string): string =>
  text.replace(/H4sI[A-Za-z0-9+/=]{20,}/g, (packed) => gunzipSync(Buffer.from(packed, "base64")).toString())

export const hasCanary = (text: string): boolean => canary.test(unpacked(text))

export interface Searched extends Omit<Invoked, "directory"> {
  /** "terminal", and the names of the files that have a value. */
  readonly places: ReadonlyArray<string>
}

const reporters = ["junit", "sarif", "markdown"].flatMap((name) => [`--${name}`, `plimsoll-out/report.${name}`])

/** Runs the invocation with every reporter that its command has. */
export const searchOutput = async (invocation: Invocation, ...flags: ReadonlyArray<string>): Promise<Searched> => {
  const hasReport = !["replay", "show"].includes(invocation.args[0]!)
  const { directory, ...ended } = await invoke(invocation, [...flags, ...(hasReport ? reporters : [])])
  const out = join(directory, "plimsoll-out")
  const files = globSync("**/*.*", { cwd: out })
    .filter((file) => statSync(join(out, file)).isFile())
    .filter((file) => hasCanary(readFileSync(join(out, file), "utf8")))
  rmSync(directory, { recursive: true })
  return { ...ended, places: [...(hasCanary(ended.stdout + ended.stderr) ? ["terminal"] : []), ...files] }
}
