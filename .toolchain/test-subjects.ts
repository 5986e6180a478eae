/** Declares which tests the gate always runs, and which tests belong to a changed file. */
import { matchesGlob } from "node:path"
import type { TestFile } from "./gate-plan.ts"

const harness = "properties/harness"

/** Each pattern is a path without `.test.ts`. `npm test` runs too, and has a small input for each mode. */
export const alwaysRun: ReadonlyArray<string> = [
  `${harness}/run/{regressions,simulator-version}`,
  `${harness}/{bugs/catalogue,dev/strength/suites/named-bugs}`,
  "properties/kubernetes/controllers/*/planted",
  `${harness}/dev/{compatibility,laws/*,real-runs/comparison}`
]

interface Subject {
  readonly changed: string
  /** Each pattern is a path without `.test.ts`. */
  readonly tests: ReadonlyArray<string>
}

const simulator = ["{model,impl}/**/*", "properties/*", "properties/!(cases|harness)/**/*", `${harness}/run/*`]
const strength = "properties/{cases,harness/detection,harness/dev/strength}/**/*"

/** The tests of other areas that a change concerns. */
export const subjects: ReadonlyArray<Subject> = [
  { changed: "model/**", tests: [...simulator, strength, `${harness}/{spec,model-check,modes/model-check}/**/*`] },
  {
    changed: "impl/**",
    tests: [...simulator, `${harness}/dev/fidelity/*`, `${harness}/dev/strength/simulated-suite.*`]
  },
  { changed: "impl/{api-server,http}/**", tests: [`${harness}/{external/server,modes/serve}/**/*`] },
  {
    changed: "properties/{*.ts,!(cases|harness|testing|tests)/**}",
    tests: [...simulator, strength, `${harness}/modes/judge/check/*`]
  },
  { changed: "properties/{application,framework}/**", tests: [`${harness}/{search/guided,modes/manifests}/*`] },
  { changed: `${harness}/detection/**`, tests: [`${harness}/dev/strength/**/*`] },
  { changed: "properties/cases/**", tests: [strength, `${harness}/modes/component/suite*`] },
  { changed: `${harness}/{*.ts,!(dev|external|modes|spec)/**}`, tests: [`${harness}/{cli,library}/**/*`] },
  { changed: `${harness}/{manifests,scenario}/**`, tests: [`${harness}/modes/{manifests,scenario}/**/*`] },
  { changed: `${harness}/external/**`, tests: [`${harness}/modes/{component,controller,serve}/**/*`] },
  { changed: `${harness}/{modes/judge,recordings}/**`, tests: [`${harness}/{cli/{judge,record},modes/judge/**/*}`] },
  { changed: "traces/{*.ts,page-data/**,viewer/**}", tests: ["traces/**/*", `${harness}/cli/{replay,show}*`] },
  {
    changed: "traces/fixtures/{cases,claims,gitops,manifests}/**",
    tests: [`${harness}/{**/manifests/**/*,dev/claims*}`]
  },
  { changed: "traces/{recordings,fixtures/{real,recorded-alarms}}/**", tests: [`${harness}/modes/judge/**/*`] },
  { changed: "{README.md,action.yml,docs/**,examples/**}", tests: [`${harness}/dev/docs/*`, "**/examples.*"] },
  { changed: "{package*.json,.toolchain/build*}", tests: [`${harness}/dev/{package,peers}.*`] }
]

export const isTestIn = (file: string, patterns: ReadonlyArray<string>): boolean =>
  patterns.some((pattern) => matchesGlob(file, `${pattern}.test.ts`))

/** An area is a folder or file directly in the harness, its `modes` or its `dev`, or in a top-level directory. */
const areaOf = (path: string): string | undefined =>
  /^(?:properties\/harness\/(?:modes\/|dev\/)?|properties\/kubernetes\/|[^/]+\/)[^/.]+/.exec(path)?.[0]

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
