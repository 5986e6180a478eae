/** Generates the table of admission plugins and controllers in docs/deviations.md. */
import { defaultControllers, defaultPlugins, type Support } from "#model/default-components.ts"

const supportText = (support: Support): string => {
  if ("missing" in support) return `**No.** ${support.missing}`
  if ("gate" in support) return `No. Its feature gate ${support.gate} is off by default`
  return `[Yes](../impl/${support.file})${support.limit === undefined ? "" : `: ${support.limit}`}`
}

const rowsOf = (components: typeof defaultPlugins, suffix: string): string =>
  Object.entries(components)
    .map(([name, support]) => `| ${name}${suffix} | ${supportText(support)} |\n`)
    .join("")

export const componentsSection = `
## Admission plugins and controllers

These are the defaults of Kubernetes 1.36, from [default-components.ts](../model/default-components.ts). A report names
the objects that depend on a missing one under "Not checked".

| Name | Simulated |
|---|---|
${rowsOf(defaultPlugins, "")}${rowsOf(defaultControllers, "-controller")}`
