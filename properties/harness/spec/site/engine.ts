/** The entry point of the site's assets/engine.js: the model's charts with their guards, built for the browser. */
import type { ChartVectors } from "#harness/spec/chart-vectors.ts"
import { steppedChart } from "#harness/spec/site/stepping.ts"
import type { SiteGlobals } from "#traces/page-data/site.ts"

const globals = globalThis as SiteGlobals
globals.plimsollEngine = (vectors) => steppedChart(vectors as ChartVectors)
