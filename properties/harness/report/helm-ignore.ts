/** Keeps an output directory that lies in a chart out of the user's own `helm install` and `helm package`. */
import { existsSync } from "node:fs"
import { basename, dirname, join, relative, resolve, sep } from "node:path"
import { isCreatedForOutput } from "#harness/files/own-output.ts"
import { readText } from "#harness/files/text.ts"
import { writeText } from "#harness/report/outcome.ts"
import { warn, writtenIfPossible } from "#harness/report/output-directory.ts"

/** Helm reads only the .helmignore of the outermost chart. */
const chartAbove = (path: string): string | undefined => {
  const parent = dirname(path)
  if (parent === path) return undefined
  return chartAbove(parent) ?? (existsSync(join(parent, "Chart.yaml")) ? parent : undefined)
}

/** A .helmignore that exists is the user's, so Plimsoll does not change it. */
export const hideFromHelm = (out: string): void => {
  const chart = isCreatedForOutput(out) ? chartAbove(resolve(out)) : undefined
  if (chart === undefined) return
  const file = relative(".", join(chart, ".helmignore"))
  const pattern = `${relative(chart, out).split(sep).join("/")}/`
  writtenIfPossible(file, () => {
    if (!existsSync(file)) writeText(file, `# Plimsoll's output is no part of the chart.\n${pattern}\n`)
    else if (!readText(file).includes(basename(out))) warn(`Helm packages ${out} too; add ${pattern} to ${file}`)
  })
}
