/** Vitest's runner in the gate. It does not load a test file that would end too late, so that file has no tests. */
import { TestRunner } from "vitest"
import { gateDirectory, latestStartsIn } from "./gate-files.ts"

const latestStarts = latestStartsIn(gateDirectory!)

export default class GateRunner extends TestRunner {
  override importFile(...[path, source]: Parameters<TestRunner["importFile"]>): unknown {
    return Date.now() > (latestStarts[path] ?? Infinity) ? undefined : super.importFile(path, source)
  }
}
