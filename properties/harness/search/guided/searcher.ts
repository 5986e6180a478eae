/** The search for counterexamples to the selected properties, as a campaign uses it. */
import type { Searcher } from "#harness/search/guided/task.ts"
import { kubernetesFor } from "#harness/external/confirm/confirm.ts"
import { counterexampleOf } from "#harness/counterexample.ts"
import { onRecordings } from "#harness/search/known-defects/report.ts"
import { search } from "#harness/search/guided.ts"

export const searcher: Searcher = { onRecordings, realComponents: kubernetesFor, search, counterexampleOf }
