import * as fc from "fast-check"
import { expect, it } from "vitest"
import { parseTemplate, TemplateUses, type Use } from "#harness/modes/manifests/values/template-uses.ts"
import { runDetails } from "#properties/testing/run-details.ts"

const usesIn = (text: string): ReadonlyArray<Use> => {
  const { body, definitions } = parseTemplate(text, "a.yaml")
  return new TemplateUses(body, definitions).uses
}

/** Each value that is written, with the conditions around it. */
const written = (text: string): ReadonlyArray<string> =>
  usesIn(text)
    .filter(({ consumer }) => consumer === "output")
    .map(({ conditions, path }) =>
      [path.join("."), ...conditions.map((one) => `${one.path.join(".")}=${one.wants}`)].join(" ")
    )

it.each([
  ["{{ with .Values.a }}{{ .b }}{{ else }}{{ .Values.c }}{{ end }}{{ .Values.d }}", ["a.b a=true", "c a=false", "d"]],
  ["{{ range $key, $item := .Values.a }}{{ $item.b }}{{ $.Values.c }}{{ end }}", ["a.*.b a=true", "c a=true"]],
  ['{{ if and (eq .Values.a "x") (not .Values.b) }}{{ (.Values.c).d }}{{ end }}', ["c.d a=x b=false"]],
  ['{{ if .Values.a }}{{ else if .Values.b }}{{ index .Values "c" "d" }}{{ end }}', ["c.d a=false b=true"]],
  ['{{ define "t" }}{{ .it.b }}{{ end }}{{ include "t" (dict "it" .Values.a) }}', ["a.b"]],
  ['{{/* {{ .Values.a }} */}}{{- "}}" }}{{ .Values.b | default .Values.c -}}', ["b", "c"]]
])("follows %s", (text, expected) => {
  expect(written(text)).toEqual(expected)
})

it("any text gives uses on its own lines", async () => {
  const pieces = '{{ }} {{- if else end range with define "t" include dict ( ) | := $a . .Values.a " ` /* \n'.split(" ")
  const texts = fc.array(fc.constantFrom(...pieces), { size: "large" }).map((some) => some.join(" "))
  const hasLines = (text: string): boolean =>
    usesIn(text).every(({ statement }) => statement.line <= text.split("\n").length)
  expect((await runDetails(fc.property(texts, hasLines), { seed: 1, numRuns: 1_000 })).counterexample).toBeNull()
})
