/**
 * Fills the templates of an ApplicationSet with parameters. Source: Argo CD, applicationset/utils/utils.go.
 * Helm evaluates a Go template that does more than insert a parameter, because both have Sprig's functions.
 */
import { mkdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { ownValue } from "#model/objects/own.ts"
import { isRecord } from "#model/objects/record.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { parseDocuments } from "#harness/files/documents.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { listAt } from "#harness/manifests/gitops/release.ts"
import { outputOf, withScratch } from "#harness/manifests/render/renderer.ts"

export type ParameterSet = Readonly<Record<string, unknown>>

/** The texts in a value, by their names, in which dots join nested keys. */
export const flattened = (value: unknown, name = ""): Readonly<Record<string, string>> => {
  if (typeof value !== "object" || value === null) return { [name]: String(value) }
  const children = Object.entries(value).map(([key, child]) => flattened(child, name === "" ? key : `${name}.${key}`))
  return Object.assign({}, ...children)
}

/** Applies `change` to each key and each text. */
const withTexts = (value: unknown, change: (text: string) => string): unknown => {
  if (Array.isArray(value)) return value.map((item) => withTexts(item, change))
  if (typeof value === "string") return change(value)
  if (!isRecord(value)) return value
  return Object.fromEntries(Object.entries(value).map(([key, child]) => [change(key), withTexts(child, change)]))
}

/** Without `goTemplate`, an unknown name stays as it is. */
const inserted = (text: string, texts: Readonly<Record<string, string>>): string =>
  text.replace(/\{\{\s*(.*?)\s*\}\}/g, (tag, name: string) => {
    const alias = name.replace(/\bpath\[(\d+)\]$/, "path.segments.$1").replace(/\bpath$/, "path.path")
    return ownValue(texts, name) ?? ownValue(texts, alias) ?? tag
  })

const normalize = '{{ regexReplaceAll "[^-a-z0-9.]" (lower .) "-" | trunc 253 | trimAll "-." }}'

/** The results of Go templates. Throws BadInput. */
const evaluated = (templates: ReadonlyArray<string>, parameters: ParameterSet): ReadonlyArray<string> =>
  withScratch((chart) => {
    const withOwnFunctions = (text: string): string =>
      text.replace(/\{\{.*?\}\}/gs, (action) => action.replace(/(?<![\w."$])normalize\b/g, 'include "normalize"'))
    const definitions = templates.map((text, index) => `{{ define "${index}" }}${withOwnFunctions(text)}{{ end }}`)
    const calls = templates.map((_, index) => `(include "${index}" .Values.parameters)`)
    const files = {
      "Chart.yaml": "{apiVersion: v2, name: template, version: 1.0.0}",
      "values.yaml": JSON.stringify({ parameters }),
      "templates/_texts.tpl": [`{{ define "normalize" }}${normalize}{{ end }}`, ...definitions].join("\n"),
      "templates/texts.yaml": `texts: {{ list ${calls.join(" ")} | toJson }}`
    }
    mkdirSync(join(chart, "templates"))
    for (const [name, text] of Object.entries(files)) writeFileSync(join(chart, name), text)
    const output = outputOf("helm", ["template", chart], "the Go template")
    if (output === undefined) throw new BadInput({ message: "its Go template needs helm on the PATH; install it" })
    return listAt(parseDocuments(output, "the Go template")[0]?.value, "texts").map(String)
  })

/** `spec` is that of the ApplicationSet. Throws BadInput. */
export const filled = (value: unknown, parameters: ParameterSet, spec: unknown): unknown => {
  const texts = flattened(parameters)
  if (fieldOf(spec, "goTemplate") !== true) return withTexts(value, (text) => inserted(text, texts))
  const complex = new Set<string>()
  const plainly = (text: string): string =>
    text.replace(/\{\{\s*\.([\w.]+)\s*\}\}/g, (action, name: string) => ownValue(texts, name) ?? action)
  withTexts(value, (text) => {
    if (plainly(text).includes("{{")) complex.add(text)
    return text
  })
  const results = complex.size === 0 ? [] : evaluated([...complex], parameters)
  const lacking = [...complex].find((_, index) => results[index]?.includes("<no value>"))
  if (lacking !== undefined && listAt(spec, "goTemplateOptions").includes("missingkey=error")) {
    throw new BadInput({ message: `Argo CD fails, because a parameter of ${lacking} is absent; correct its name` })
  }
  return withTexts(value, (text) => results[[...complex].indexOf(text)] ?? plainly(text))
}
