/** Writes docs/scenario.schema.json. Run it with `npm run generate -- scenario-schema`. */
import { writeFileSync } from "node:fs"
import { packageFile } from "#harness/package-files.ts"
import { jsonSchema } from "#harness/scenario/schema.ts"

writeFileSync(packageFile("docs/scenario.schema.json"), `${JSON.stringify(jsonSchema(), undefined, 1)}\n`)
