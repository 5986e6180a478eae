/** Redirects the operations of a generated run to objects that its earlier operations have created. */
import type { Operation } from "#model/events/operations.ts"
import { Random } from "#harness/generate/directed/random.ts"
import { creationFor, missingTargetShare } from "#harness/generate/directed/targets.ts"
import { operationKinds } from "#harness/generate/operations/table.ts"
import type { RunInput } from "#harness/generate/run-input.ts"

/** An operation for which no object exists creates one instead. Operations with event triggers stay as they are. */
export const withExistingTargets = (input: RunInput): RunInput => {
  const random = new Random(input.seed, "existing-targets")
  const scene = { on: new Set(input.swarm), topology: input.topology }
  const namesByCreation = new Map<string, Set<string>>()
  const namesOf = (type: string): Set<string> => {
    if (!namesByCreation.has(type)) namesByCreation.set(type, new Set())
    return namesByCreation.get(type)!
  }
  const redirected = (operation: Operation): Operation => {
    if (!("name" in operation) || operation.upon !== undefined) return operation
    const [given, index] = operation.name.split("/") as [string, string?]
    const creation = index === undefined ? creationFor(operation.type) : "replicaSet.create"
    if (creation === undefined) {
      namesOf(operation.type).add(given)
      return operation
    }
    const names = namesOf(creation)
    if (!names.has(given) && random.chance(missingTargetShare)) return operation
    if (names.size === 0) {
      const body = random.sample<object>(operationKinds[creation].generate(scene))
      return redirected({ ...body, id: operation.id, at_ms: operation.at_ms } as Operation)
    }
    const name = names.has(given) ? given : random.pick([...names])
    if (index !== undefined) return { ...operation, name: `${name}/${index}` }
    if (operation.type.endsWith(".delete")) names.delete(name)
    return { ...operation, name }
  }
  return { ...input, operations: input.operations.map(redirected) }
}
