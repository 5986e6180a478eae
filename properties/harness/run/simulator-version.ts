/**
 * The version of the simulator: the same input gives the same trace, byte for byte, within one version.
 * simulator-version.test.ts fails when the bytes of a run change and this number does not.
 * `npm run generate -- simulator-version` adds a version's digest. Never change one: stored traces name its version.
 */
import digests from "#harness/run/simulator-digests.json" with { type: "json" }

export const simulatorVersion: number = Math.max(...Object.keys(digests).map(Number))
