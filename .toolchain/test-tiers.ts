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
const kubernetes = "properties/kubernetes"

const table: ReadonlyArray<Rows> = [
  // The suites and the simulations only compute. They must set no time limit, because CI may leave them without a core
  // for minutes.
  {
    tier: "suites",
    files: [
      `${harness}/dev/strength/simulated-suite.integration`,
      `${harness}/{search/campaign/situations,dev/strength/{premises,suites/*}}`,
      "properties/cases/{api-server,control-plane}",
      `${harness}/{suite/variation,spec/outcome-vectors}`
    ]
  },
  {
    tier: "simulations",
    files: [
      `${harness}/dev/strength/{generic-delays,lazy-components,trace-mutation,trace-mutation/recorded}.integration`,
      `${harness}/generate/*.integration`,
      `${kubernetes}/kubelet/waits.integration`
    ]
  },
  // Kubernetes' own components, and other programs in the place of a simulated component.
  {
    tier: "components",
    files: [
      `${harness}/external/{adapters/adapters,confirm/confirm}.integration`,
      `${harness}/{dev/docs/go-*,scenario/kubectl/on-kubernetes}.integration`,
      `${harness}/{modes/{component,store},search,dev/fidelity,dev/strength}/**/*.integration`,
      `${harness}/external/{adapters,real-etcd,virtual-time}/**/*.integration`,
      `${harness}/spec/outcome-vectors.integration`,
      "properties/known-defects.integration"
    ]
  },
  // Users' controllers, kubectl and other clients of a served cluster.
  { tier: "controllers", files: [`${harness}/{modes/{controller,serve,judge},external}/**/*.integration`] },
  // Helm, Flux and the other tools that render manifests.
  {
    tier: "applications",
    files: [
      `${harness}/dev/laws/*`,
      `${harness}/{dev/claims,dev/own-files,dev/unknowns,report/agreement}.integration`,
      `${harness}/{scenario,!(cli|dev|spec)/**/*}.integration`
    ]
  },
  // The installed package, the manual's commands and the pages in a browser.
  { tier: "package", files: [`${harness}/dev/{docs/commands,package}.integration`, "**/*.integration"] },
  {
    tier: "simulations",
    files: [
      `${harness}/{bugs/catalogue,generate,generate/corpus}`,
      `${harness}/model-check/{explore,explore/composition}`,
      `${harness}/run/{regressions,event-triggers,simulator-version,focused,request-faults,traffic}`,
      `${harness}/run/{pod-placement,livelock,free-volumes}`,
      `${harness}/checks/{conformance/*,users/differences}`,
      `${harness}/dev/{fidelity,real-runs,stored-runs}/*`,
      `${harness}/search/recipes/conditions`,
      `${harness}/dev/strength/{allowances/play,blame,bug-search,near-misses,rule-mutation}`,
      `${harness}/dev/strength/campaign/probes`,
      `${harness}/{modes/judge/{check,history/linearizability},recordings/read/parsers}`,
      `${harness}/modes/judge/check/{audit,removal,unfinished,zero-values,false-alarms,namespace}`,
      `${harness}/{modes/manifests/forecast/comparison,model-check/workloads/*}`,
      `${harness}/modes/model-check/simulation/*`,
      `${harness}/spec/*-{vectors,paths,arrows}`,
      "properties/{tests/{epoch,late-repairs,mutated-recordings,witnesses},known-defects,known-defects/fixed-defects}",
      `${kubernetes}/cluster/{quiescence,machine-loss,linearizability/*}`,
      `${kubernetes}/{recorded-only,etcd,controllers/*/{component,planted}}`,
      "properties/framework/{property,required-events,specification/watch,specification/checks,history/running-clocks}",
      "properties/framework/{specification/slow-starts,history/retry-bucket,history/client-views}",
      `${kubernetes}/kubelet/{allowances,behaviour,waits}`,
      `${kubernetes}/{node-network/network-policy,scheduler/eventually-runs}`,
      `${kubernetes}/controllers/{deployment,deployment/long-name,disruption/live-read,timed}`,
      `${kubernetes}/controllers/{endpoint-slice/lost-slices,stateful-set/stuck-rollback}`,
      `${kubernetes}/{cloud-controller-manager/checks,cloud-provider/balancers}`,
      `${kubernetes}/{cluster/large,cluster/level-triggered,etcd/refinement}`,
      `${kubernetes}/kubelet/{real-manifests,wrong-behaviours}`,
      `${harness}/{checks/guard-descriptions,checks/liveness,generate/openb,run/abstract-store,run/open-kinds}`,
      `${harness}/dev/differential/same-ties`,
      "impl/{controller-manager/root-ca-publisher,controllers/cron-job,controllers/endpoint-slice/core-endpoints}"
    ]
  },
  { tier: "quick", files: [`${harness}/cli/modes`] },
  // These go through a whole command or the library, or have processes, sockets or time limits.
  {
    tier: "commands",
    files: [
      `${harness}/{cli/*,explain/{causes,story},library/**/*}`,
      `${harness}/modes/{component,controller,serve,store,model-check,scenario}/*`,
      `${harness}/modes/manifests/{*,forecast/**/*,values/*}`,
      `${harness}/{manifests/{application/*,kubernetes-release,snapshot/read},scenario,scenario/kubectl/*}`,
      `${harness}/{modes/judge/{evidence,history/judge,record/*},recordings/read/limits}`,
      `${harness}/modes/judge/check/{cluster-release,coverage,inputs}`,
      `${harness}/search/{*,{campaign,guided,real-runs,report,results}/**/*}`,
      `${harness}/spec/{spec,site}`,
      `${harness}/external/{server,go}/*`,
      `${harness}/dev/{claims,compatibility}`,
      `${harness}/{modes/{campaign,crash-each-write},files,options,processes,report,saved,secrets}/**/*`,
      `${harness}/{run,model-check/explore/scopes}`,
      "impl/{client/events,http/logs,http/protobuf/encode,sim/determinism}",
      `${harness}/cli/commands/show/export`,
      "properties/framework/expectations/cel",
      "properties/{library,kubernetes/api-server/{answers,mutations}}"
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
