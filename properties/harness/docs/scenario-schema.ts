/** Writes docs/scenario.schema.json. Run it with `npm run scenario-schema`. */
import { writeFileSync } from "node:fs"
import { packageFile } from "#properties/harness/package-files.ts"
import { jsonSchema } from "#properties/harness/scenario/schema.ts"

writeFileSync(packageFile("docs/scenario.schema.json"), `${JSON.stringify(jsonSchema(), undefined, 1)}\n`)
