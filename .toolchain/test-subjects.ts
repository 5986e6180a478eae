/** Declares which tests the gate always runs, and which tests belong to a changed file. */
import { matchesGlob } from "node:path"
import type { TestFile } from "./gate-plan.ts"

const harness = "properties/harness"

/** Each pattern is a path without `.test.ts`. `npm test` runs too, and has a small input for each mode. */
export const alwaysRun: ReadonlyArray<string> = [
  `${harness}/engine/run/{regressions,simulator-version}`,
  `${harness}/{engine/bugs/catalogue,dev/strength/suites/named-bugs}`,
  "properties/controllers/*/planted",
  `${harness}/dev/compatibility`
]

interface Subject {
  readonly changed: string
  /** Each pattern is a path without `.test.ts`. */
  readonly tests: ReadonlyArray<string>
}

const simulator = ["{model,impl}/**/*", "properties/*", "properties/!(harness)/**/*", `${harness}/engine/run/*`]
const strength = `${harness}/{cases,dev/strength}/**/*`

/** The tests of other areas that a change concerns. */
export const subjects: ReadonlyArray<Subject> = [
  { changed: "model/**", tests: [...simulator, strength, `${harness}/{spec,model-check,engine/search}/**/*`] },
  {
    changed: "impl/**",
    tests: [...simulator, `${harness}/dev/fidelity/*`, `${harness}/dev/strength/simulated-suite.*`]
  },
  { changed: "impl/{api-server,http}/**", tests: [`${harness}/{external/server,serve}/**/*`] },
  { changed: "properties/{*.ts,!(harness|testing)/**}", tests: [...simulator, strength, `${harness}/judge/check/*`] },
  { changed: "properties/{application,framework}/**", tests: [`${harness}/{falsify,manifests/application}/*`] },
  { changed: `${harness}/cases/**`, tests: [strength, `${harness}/component/suite*`] },
  { changed: `${harness}/engine/**`, tests: [`${harness}/cli/**/*`] },
  { changed: `${harness}/external/**`, tests: [`${harness}/{component,controller,serve}/**/*`] },
  { changed: `${harness}/judge/**`, tests: [`${harness}/cli/{judge,record}`] },
  { changed: "traces/{*.ts,page-data/**,viewer/**}", tests: ["traces/**/*", `${harness}/cli/{replay,show}*`] },
  { changed: "traces/fixtures/{cases,claims,gitops,manifests}/**", tests: [`${harness}/{manifests/**/*,dev/claims*}`] },
  { changed: "traces/{recordings,fixtures/{real,recorded-alarms}}/**", tests: [`${harness}/judge/**/*`] },
  { changed: "{README.md,action.yml,docs/**,examples/**}", tests: [`${harness}/dev/docs/*`, "**/examples.*"] },
  { changed: "{package*.json,.toolchain/build*}", tests: [`${harness}/dev/{package,peers}.*`] }
]

export const isTestIn = (file: string, patterns: ReadonlyArray<string>): boolean =>
  patterns.some((pattern) => matchesGlob(file, `${pattern}.test.ts`))

/** An area is a folder or file directly in the harness, its engine or its `dev`, or in a top-level directory. */
const areaOf = (path: string): string | undefined =>
  /^(?:properties\/harness\/(?:engine\/|dev\/)?|[^/]+\/)[^/.]+/.exec(path)?.[0]

/** Returns a function that says why a test file would run after these paths have changed. */
export const reasonsAfter = (changed: ReadonlyArray<string>): ((file: string) => TestFile["reason"]) => {
  const areas = new Set(changed.map(areaOf))
  const declared = subjects
    .filter((subject) => changed.some((path) => matchesGlob(path, subject.changed)))
    .flatMap(({ tests }) => tests)
  return (file) => {
    const source = file.replace(/(\.integration)?\.test\.ts$/, ".ts")
    if (changed.includes(file) || changed.includes(source)) return "edited"
    return areas.has(areaOf(file)) || isTestIn(file, declared) ? "declared" : "rotating"
  }
}
