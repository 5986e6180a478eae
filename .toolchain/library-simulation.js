/** An entry point of dist/lib/: the synchronous exports that need the simulator or the built-in properties. */
export { fault, inputOf, runInput, topology, workload } from "#harness/library/arbitraries.ts"
export { holds } from "#harness/library/holds.ts"
export { properties } from "#properties/kubernetes/all.ts"
