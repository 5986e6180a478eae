/** Writes docs/settings.schema.json. `npm run generate -- cli-docs` runs it, because the settings are the flags. */
import { writeFileSync } from "node:fs"
import { settingsSchema } from "#harness/manifests/settings.ts"
import { packageFile } from "#harness/package-files.ts"

writeFileSync(packageFile("docs/settings.schema.json"), `${JSON.stringify(settingsSchema(), undefined, 1)}\n`)
