/**
 * Assembles a self-contained page from one of the prebuilt applications of traces/viewer/ and its data.
 *
 * Data enters the page only as base64, so no text of a trace can end an element. The content security policy allows
 * the page's own scripts, by their hashes, and no request of any kind.
 */
import { createHash } from "node:crypto"
import { gunzipSync, gzipSync } from "node:zlib"
import { readBuiltFile } from "#harness/files/built-file.ts"
import { shownText } from "#harness/processes/outlet.ts"

/** A file of dist/viewer/. Each folder of traces/viewer/ with a main.tsx is built to NAME.js and NAME.css. */
export const viewerFile = (name: string): Buffer => readBuiltFile(`viewer/${name}`)

export const escapeHtml = (text: string): string => text.replace(/[&<>"']/g, (one) => `&#${one.charCodeAt(0)};`)

/** Encodes a value for `readBlock` of traces/viewer/blocks.ts. */
export const encodeBlock = (value: unknown): string =>
  gzipSync(shownText(JSON.stringify(value)), { level: 4 }).toString("base64")

const hashOf = (script: string | Buffer): string => `'sha256-${createHash("sha256").update(script).digest("base64")}'`

/** Near the start of every page, so that a command can recognise a page as one that it may replace. */
export const generatorTag = `<meta name="generator" content="Plimsoll">`

export interface Page {
  /** The folder of traces/viewer/ whose application the page runs. */
  readonly application: string
  readonly title: string
  /** Results of `encodeBlock`, by the name under which the application reads them. */
  readonly blocks: Readonly<Record<string, string>>
}

export const pageHtml = ({ application, blocks, title }: Page): string => {
  const script = viewerFile(`${application}.js`).toString().replace(/<(\/script|!--)/gi, "\\x3c$1")
  const elk = viewerFile("elk.js.gz")
  const policy = `default-src 'none'; img-src data:; style-src 'unsafe-inline'; ` +
    `script-src ${hashOf(script)} ${hashOf(gunzipSync(elk))}`
  return [
    "<!doctype html>", `<html lang="en">`, `<meta charset="utf-8">`, generatorTag,
    `<meta http-equiv="Content-Security-Policy" content="${policy}">`,
    `<meta name="viewport" content="width=device-width, initial-scale=1">`, `<link rel="icon" href="data:,">`,
    `<title>${escapeHtml(title)}</title>`, `<style>${viewerFile(`${application}.css`).toString()}</style>`,
    `<div id="app"></div>`, "<noscript>This page needs JavaScript.</noscript>",
    ...Object.entries({ ...blocks, elk: elk.toString("base64") }).map(([name, data]) =>
      `<script type="application/gzip" id="block-${name}">${data}</script>`),
    `<script>${script}</script>`, ""
  ].join("\n")
}
