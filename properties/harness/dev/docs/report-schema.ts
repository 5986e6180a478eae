/** Generates docs/report.schema.json. Run it with `npm run generate -- report-schema`. */
import { writeFileSync } from "node:fs"
import { Schema } from "effect"
import { packageFile } from "#harness/package-files.ts"
import { CommonReport } from "#harness/report/json.ts"

/** Later releases may add keys, so the schema allows unknown ones. */
export const reportSchemaText = (): string => {
  const { schema } = Schema.toJsonSchemaDocument(CommonReport, { onExcessProperty: "ignore" })
  return `${JSON.stringify({ $schema: "https://json-schema.org/draft/2020-12/schema", ...schema }, undefined, 1)}\n`
}

if (import.meta.main) writeFileSync(packageFile("docs/report.schema.json"), reportSchemaText())
