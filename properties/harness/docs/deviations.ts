/** Generates docs/deviations.md from the deviation notes in the source's comments. Run it with `npm run deviations`. */
import { readFileSync, writeFileSync } from "node:fs"
import { globSync } from "tinyglobby"
import { packageFile } from "#properties/harness/package-files.ts"
import { componentsSection } from "#properties/harness/docs/default-components.ts"

const marker = "Deviates:"
const commentPrefix = /^\s*(?:\*(?!\/)|\/\/)\s*/
const label = /^(?:Deviates|Source|Spec|States|Time|Errors):/

/** Returns the notes of one file. A note ends with its comment, at an empty comment line, or at the next label. */
export const notesIn = (source: string): ReadonlyArray<string> => {
  const lines = source.split("\n")
  return lines.flatMap((line, index) => {
    const start = line.indexOf(marker)
    if (start < 0 || !/^\s*\*|\/\*\*|\/\//.test(line.slice(0, start))) return []
    const parts = [line.slice(start + marker.length)]
    for (const next of lines.slice(index + 1)) {
      const text = next.replace(commentPrefix, "")
      if (parts.at(-1)!.includes("*/") || text === next || text === "" || label.test(text)) break
      parts.push(text)
    }
    const note = parts.join(" ").replace(/\*\/.*/, "").replace(/ ASSUMED\.\s*$/, "").trim()
    return [note.charAt(0).toUpperCase() + note.slice(1)]
  })
}

/** The page's sections, each with the paths that it covers below the top-level directory. The first match wins. */
const sections: ReadonlyArray<readonly [string, RegExp]> = [
  ["etcd", /^etcd/],
  ["API server", /^(api-server|limits\/api-server|cluster\.ts)/],
  ["Objects and validation", /^objects/],
  ["Clients, informers and the controller framework", /^(client|informer|work-queue|leader-election|controller[./])/],
  ["Scheduler", /^scheduler/],
  ["Controllers", /^controllers/],
  ["Kubelet", /^kubelet/],
  ["Container runtime", /^container-runtime/],
  ["kube-proxy and pod networking", /^kube-proxy|node-network/],
  ["Storage and cloud", /^(storage|cloud|sim\/cloud)/],
  ["Hardware and network", /^(hardware|sim|ports|limits\/hardware)/],
  ["Harness", /^harness/],
  ["Other", /./]
]

const introduction = `# Deviations from Kubernetes

The simulated cluster follows Kubernetes 1.36. This page lists the known places where it is simpler or behaves
differently. Some deviations are deliberate fixes: where Kubernetes has a gap that a property would report, the
simulator closes it, so a run cannot reproduce that gap. The list is not complete, since not every component has been
compared with its source branch by branch. [Architecture](architecture.md#what-is-not-simulated) has the larger
omissions.

The page is generated from the \`${marker}\` notes in the source. Edit the note, then run \`npm run deviations\`.
`

export const page = (): string => {
  const files = globSync("{impl,model,properties,traces}/**/*.ts",
    { cwd: packageFile("."), ignore: ["**/*.test.ts", "**/*.d.ts"] }).toSorted()
  const rows = files.flatMap((file) => notesIn(readFileSync(packageFile(file), "utf8")).map((note) => ({
    section: sections.find(([, paths]) => paths.test(file.slice(file.indexOf("/") + 1)))![0],
    text: `- ${note} ([${file.split("/").slice(-2).join("/")}](../${file}))\n`
  })))
  return introduction + componentsSection + sections.map(([title]) => {
    const own = rows.filter(({ section }) => section === title).map(({ text }) => text)
    return own.length === 0 ? "" : `\n## ${title}\n\n${own.join("")}`
  }).join("")
}

export const pageFile = packageFile("docs/deviations.md")

if (import.meta.main) writeFileSync(pageFile, page())
