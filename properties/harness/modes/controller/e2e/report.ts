/** Joins the result of a controller's own tests with the verdict of their session. */
import { doubtfulText, isDoubtful } from "#harness/modes/controller/doubtful.ts"
import { conductProperties } from "#harness/modes/controller/e2e/conduct.ts"
import type { E2eFlags } from "#harness/modes/controller/e2e/flags.ts"
import type { E2eInput } from "#harness/modes/controller/e2e/input.ts"
import type { TestCluster } from "#harness/modes/controller/e2e/test-cluster.ts"
import { shortened } from "#harness/modes/controller/trials/log.ts"
import { waiverFor } from "#harness/modes/controller/waivers.ts"
import type { Selection } from "#harness/checks/selection.ts"
import { plural } from "#harness/counts.ts"
import { listed, type Report } from "#harness/report/report.ts"
import { limited } from "#harness/report/summary.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import { knownSecrets } from "#harness/secrets/known-secrets.ts"
import { clockOf, type Program } from "#harness/external/program.ts"
import { blameProperties, serveReport, type Session } from "#harness/modes/serve/report.ts"
import type { Fact } from "#traces/page-data/campaign.ts"

export interface Tested {
  readonly test: TestCluster
  /** `writes` are the controller's while the tests ran. Undefined if Ctrl-C came before the tests. */
  readonly tests: { readonly exitCode: number; readonly writes: number } | undefined
  readonly program: Program
}

export interface Concluding extends Tested {
  readonly flags: E2eFlags
  readonly input: E2eInput
  readonly session: Session
  readonly selection: Selection
  readonly isInterrupted: boolean
}

const listed_max = 5
const line_max = 200

const undecidedOf = ({ isInterrupted, test, tests }: Concluding): ReadonlyArray<string> => {
  if (isInterrupted || tests === undefined) return ["the tests were interrupted"]
  if (test.testRequests === 0) return ["the tests sent no request, so nothing was checked"]
  return tests.writes === 0 ? ["the controller wrote nothing while the tests ran"] : []
}

const controllerText = ({ input: { shipped }, program, test, tests }: Concluding): string => {
  const { moves } = test.controller
  const place = shipped === undefined ? "as an administrator" : `as the pod of ${subjectOf(shipped.workload)}`
  const clock = clockOf(program) === "virtual" ? "virtual" : "real"
  const restarts = moves === 0 ? "" : `; ${plural(moves, "restart")} for a new pod`
  return `ran ${place}, in ${clock} time: ${plural(tests?.writes ?? 0, "write")}${restarts}`
}

const testsText = ({ isInterrupted, tests }: Concluding): string => {
  if (tests === undefined) return "did not run"
  if (isInterrupted) return "were interrupted"
  return tests.exitCode ? `failed with exit code ${tests.exitCode}` : "passed"
}

const factsOf = (concluding: Concluding): ReadonlyArray<Fact> => {
  const { flags, program, test, tests } = concluding
  const { guessed, failures } = test.contacts.calls
  const some = (texts: Iterable<string>): ReadonlyArray<string> =>
    limited(knownSecrets.maskAll([...texts]), listed_max, false)
  const errors = tests?.exitCode ? test.conduct.log.errors.slice(-listed_max) : []
  const onHost = clockOf(program) === "real" ? "the tests and the controller" : "the tests"
  return [
    ["Tests", testsText(concluding)],
    ["Controller", controllerText(concluding)],
    ...listed("Its errors", some(errors.map((line) => shortened(line, line_max)))),
    ["Images", `none ran; Plimsoll simulated ${plural(test.pods, "pod")} with ${plural(test.images.size, "image")}`],
    ...listed("Answers", guessed.size === 0 ? [] : ["Plimsoll made up those to", ...some(guessed)]),
    ...listed("Unreachable", some([...failures].map(([server, why]) => `${server} (${why})`))),
    ...listed("Network", flags.hostNetwork ? [`${onHost} can reach the host's network (--host-network)`] : [])
  ]
}

export const e2eReport = (concluding: Concluding): Report => {
  const { flags, input, selection, session, test, tests } = concluding
  const { conduct, faults } = test
  const warnings = [...knownSecrets.maskAll(conduct.warnings), ...session.warnings].filter(
    ({ id }) => waiverFor(input, { id, objects: [] }) === undefined
  )
  const whole: Session = {
    ...session,
    ...(faults && { faults: faults.counts }),
    waivers: [...session.waivers, ...input.waivers],
    cases: { ...session.cases, ...conduct.cases },
    findings: session.findings.map((finding) => ({
      ...finding,
      waiver: waiverFor(input, { id: finding.property, objects: finding.objects })?.reason
    })),
    warnings: warnings.filter((warning) => !isDoubtful(warning)),
    undecided: [...undecidedOf(concluding), ...warnings.filter(isDoubtful).map(doubtfulText), ...session.undecided]
  }
  blameProperties([session], selection)
  const served = serveReport(whole, { ...selection, all: [...selection.all, ...conductProperties] }, flags.properties)
  // The exit code of interrupted tests says nothing about the controller.
  const suiteExitCode = concluding.isInterrupted ? 0 : (tests?.exitCode ?? 0)
  return {
    ...served,
    suiteExitCode,
    facts: [...factsOf(concluding), ...served.facts],
    sentences: { held: "the tests passed, and no property was violated; no image ran" },
    json: (conclusion) => ({ ...served.json(conclusion), suiteExitCode, simulatedImages: [...test.images].sort() })
  }
}
