/**
 * The build of the library replaces this module by one that calls `require`, so the simulator is loaded at its first
 * use. The source cannot do that: a test runner that transforms the source would then have two copies of each module.
 */
import * as simulation from "#harness/library/simulation.ts"

export type Simulation = typeof simulation
export const loadSimulation = (): Simulation => simulation
