/** Loads the TypeScript controllers that the input of a trace names. */
import type { Hosted } from "#impl/controller/custom.ts"
import { type Controller, defineController } from "#impl/controller/custom/definition.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { loadUserModule } from "#harness/options/user-module.ts"

const isController = (value: unknown): value is Controller =>
  typeof value === "object" && value !== null && "name" in value && "reconcile" in value

/** Every controller that the module exports, alone or in an array. Rejects with BadInput. */
export const loadControllers = async (module: string): Promise<ReadonlyArray<Hosted>> => {
  const found = Object.values(await loadUserModule(module, "--file"))
    .flat()
    .filter(isController)
  if (found.length === 0) {
    throw new BadInput({ message: `--file ${module} exports no controller, and the trace is not that of a design` })
  }
  try {
    return found.map((controller) => ({ controller: defineController(controller) }))
  } catch (error) {
    throw new BadInput({ message: `--file ${module}: ${(error as Error).message}` })
  }
}
