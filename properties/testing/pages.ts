/** Traces for the tests of the viewer, and the data of a page. */
import { gunzipSync } from "node:zlib"
import type { Line } from "#model/events.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import { packageFile } from "#harness/package-files.ts"

/** Replays the saved input of a planted bug, and returns the file of its trace. */
export const traceOfBug = async (id: string): Promise<string> => {
  const file = `${newDirectory()}/${id}.ndjson`
  const { stderr } = await inProcess("replay", packageFile(`traces/bugs/${id}.json`), "--to", file)
  if (stderr !== "") throw new Error(stderr)
  return file
}

export const blockOf = <T>(html: string, name: string): T => {
  const base64 = new RegExp(`id="block-${name}">([^<]*)<`).exec(html)![1]!
  return JSON.parse(gunzipSync(Buffer.from(base64, "base64")).toString()) as T
}

/** The events with `text` in place of every `name`. */
export const renamed = (lines: ReadonlyArray<Line>, name: string, text: string): ReadonlyArray<Line> =>
  JSON.parse(JSON.stringify(lines).replaceAll(name, () => JSON.stringify(text).slice(1, -1))) as ReadonlyArray<Line>
