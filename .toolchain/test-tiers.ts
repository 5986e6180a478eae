/**
 * The one list that decides a test file's tier. The first row that matches a file gives its tier, and a file without
 * a row is `quick`. Each tier is a Vitest project and a stage of `.ci/run`.
 *
 * Within a tier, files start in the order of their rows. A long file therefore gets a row of its own before the others,
 * so that all workers end at about the same time.
 */
import { globSync } from "tinyglobby"

export type Tier =
  | "quick"
  | "suites"
  | "simulations"
  | "commands"
  | "components"
  | "controllers"
  | "applications"
  | "package"

interface Rows {
  readonly tier: Tier
  /** Each pattern is a path without `.test.ts`. */
  readonly files: ReadonlyArray<string>
}

const harness = "properties/harness"

const table: ReadonlyArray<Rows> = [
  // The suites and the simulations only compute. They must set no time limit, because CI may leave them without a core
  // for minutes.
  {
    tier: "suites",
    files: [
      `${harness}/dev/strength/simulated-suite.integration`,
      `${harness}/{engine/campaign/situations,dev/strength/{premises,suites/*}}`,
      `${harness}/{cases/{api-server,control-plane},engine/suite/variation}`
    ]
  },
  {
    tier: "simulations",
    files: [
      `${harness}/dev/strength/{generic-delays,lazy-components,trace-mutation,trace-mutation/recorded}.integration`,
      `${harness}/engine/generators/*.integration`,
      "properties/kubelet/waits.integration"
    ]
  },
  // Kubernetes' own components, and other programs in the place of a simulated component.
  {
    tier: "components",
    files: [
      `${harness}/external/{adapters/adapters,confirm/confirm}.integration`,
      `${harness}/dev/docs/go-*.integration`,
      `${harness}/{component,falsify,store,dev/fidelity,dev/strength}/**/*.integration`,
      `${harness}/external/{adapters,real-etcd,virtual-time}/**/*.integration`,
      "properties/known-defects.integration"
    ]
  },
  // Users' controllers, kubectl and other clients of a served cluster.
  { tier: "controllers", files: [`${harness}/{controller,serve,external,judge}/**/*.integration`] },
  // Helm, Flux and the other tools that render manifests.
  {
    tier: "applications",
    files: [
      `${harness}/{dev/claims,engine/report/agreement}.integration`,
      `${harness}/{manifests,engine}/**/*.integration`
    ]
  },
  // The installed package, the manual's commands and the pages in a browser.
  { tier: "package", files: [`${harness}/dev/{docs/commands,package}.integration`, "**/*.integration"] },
  {
    tier: "simulations",
    files: [
      `${harness}/engine/{bugs/catalogue,generators,generators/corpus}`,
      `${harness}/engine/{search,search/composition}`,
      `${harness}/engine/run/{regressions,event-triggers,simulator-version,focused,request-faults,traffic}`,
      `${harness}/engine/run/{pod-placement,livelock,free-volumes}`,
      `${harness}/engine/check/conformance/*`,
      `${harness}/dev/fidelity/*`,
      `${harness}/dev/strength/{allowances/play,blame,bug-search,near-misses,rule-mutation}`,
      `${harness}/dev/strength/campaign/probes`,
      `${harness}/judge/{check,history/linearizability,read/parsers}`,
      `${harness}/judge/check/{audit,removal,unfinished,zero-values,false-alarms,namespace}`,
      `${harness}/manifests/{forecast/comparison,search/*}`,
      `${harness}/model-check/simulation/*`,
      `${harness}/spec/*-{vectors,paths,arrows}`,
      "properties/{epoch,known-defects,late-repairs,mutated-recordings,recorded-only,witnesses,etcd}",
      "properties/cluster/{quiescence,machine-loss,linearizability/*}",
      "properties/{controllers/*/{component,planted},known-defects/fixed-defects}",
      "properties/framework/{property,required-events,specification/watch,specification/checks,history/running-clocks}",
      "properties/framework/{specification/slow-starts,history/retry-bucket}",
      "properties/kubelet/{allowances,behaviour,waits}",
      "properties/{node-network/network-policy,scheduler/eventually-runs}",
      "properties/controllers/{deployment,deployment/long-name,disruption/live-read,endpoint-slice/lost-slices,timed}",
      "properties/{controllers/stateful-set/stuck-rollback,cloud-controller-manager/checks,cloud-provider/balancers}",
      "properties/{cluster/large,cluster/level-triggered,etcd/refinement,framework/history/client-views}",
      "properties/kubelet/{real-manifests,wrong-behaviours}",
      `${harness}/engine/{check/guard-descriptions,check/liveness,generators/openb,run/abstract-store,run/open-kinds}`,
      `${harness}/dev/differential/{missing-facts,same-ties}`,
      "impl/{controller-manager/root-ca-publisher,controllers/cron-job,controllers/endpoint-slice/core-endpoints}"
    ]
  },
  { tier: "quick", files: [`${harness}/cli/modes`] },
  // These go through a whole command or the library, or have processes, sockets or time limits.
  {
    tier: "commands",
    files: [
      `${harness}/cli/{*,library/**/*}`,
      `${harness}/{component,controller,falsify,serve,store,model-check}/*`,
      `${harness}/manifests/{application,application/*,forecast/**/*,scenario,snapshot/read,sweep,values/*}`,
      `${harness}/manifests/{fidelity,guesses,kubernetes-release,kubectl/*,run-scenario/*}`,
      `${harness}/judge/{evidence,history/judge,read/limits,record/*}`,
      `${harness}/judge/check/{cluster-release,coverage,inputs}`,
      `${harness}/falsify/recordings/*`,
      `${harness}/spec/{spec,site}`,
      `${harness}/external/{server,go}/*`,
      `${harness}/dev/{claims,compatibility}`,
      `${harness}/engine/{campaign,files,mode,pages,processes,report,secrets}/**/*`,
      `${harness}/engine/{run,search/scopes}`,
      "impl/{client/events,http/logs,http/protobuf/encode,sim/determinism}",
      `${harness}/cli/commands/show/export`,
      "properties/framework/expectations/cel",
      "properties/{library,api-server/answers,api-server/mutations}"
    ]
  },
  { tier: "quick", files: ["**/*", ".toolchain/*"] }
]

const testsIn = (root: string, pattern: string): ReadonlyArray<string> =>
  globSync(`${pattern}.test.ts`, { cwd: root, ignore: ["**/node_modules", "dist", "examples"] }).sort()

/** Returns the tier of each test file, in the order in which the files start. */
export const tiersIn = (root: string): ReadonlyMap<string, Tier> => {
  const tiers = new Map<string, Tier>()
  for (const { files, tier } of table) {
    for (const pattern of files) {
      const matches = testsIn(root, pattern)
      if (matches.length === 0) throw new Error(`no test file matches the row ${pattern} of .toolchain/test-tiers.ts`)
      for (const file of matches) if (!tiers.has(file)) tiers.set(file, tier)
    }
  }
  return tiers
}
