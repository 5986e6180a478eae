/** The entry point of `import … from "plimsoll/controller"`. docs/typescript-controllers.md describes it. */
import { join } from "node:path"
import type * as fc from "fast-check"
import type { Hosted } from "#impl/controller/custom.ts"
import { type Controller, defineController } from "#impl/controller/custom/definition.ts"
import type { Line } from "#model/events.ts"
import { holdsWith } from "#harness/library/holds.ts"
import { textOf } from "#harness/checks/violation.ts"
import { record } from "#harness/options/checks.ts"
import { fileNameOf, probeDirectory, writeText } from "#harness/report/outcome.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { inputFor, type InputOptions } from "#harness/library/controller/input.ts"
import * as option from "#harness/library/options.ts"
import { noException, stepsValid } from "#harness/library/controller/properties.ts"
import type { Broken, Options } from "#harness/run.ts"
import { pinned } from "#harness/shrink/counterexample.ts"
import { identified, type Property } from "#properties/framework/property.ts"

export { defineController } from "#impl/controller/custom/definition.ts"
export type { Controller, ReconcileContext, ReconcileResult } from "#impl/controller/custom/definition.ts"
export { ApiError, controllerReference } from "#impl/controller/custom/requests.ts"
export type { Cache, Client, Key, Requests } from "#impl/controller/custom/requests.ts"
export { Inconclusive, Violated } from "#harness/library/verdict-errors.ts"
export type { OpenObject } from "#model/kinds/catalogue.ts"
export type { InputOptions, Step } from "#harness/library/controller/input.ts"

export interface HoldsOptions {
  /** The directory for the trace of a violation (default: "plimsoll-out"). */
  readonly out?: string
  /** Receives every event. */
  readonly record?: (line: Line) => void
}

const listOf = (given: Controller | ReadonlyArray<Controller>): ReadonlyArray<Controller> => {
  const all = [given].flat().map(defineController)
  if (all.length > 0 && new Set(all.map(({ name }) => name)).size === all.length) return all
  throw new TypeError(`expected controllers with different names, found [${all.map(({ name }) => name).join(", ")}]`)
}

/** Generates runs with these controllers: the steps of their users, and faults. Both shrink together. */
export const controllerInput = (
  controllers: Controller | ReadonlyArray<Controller>, options: InputOptions
): fc.Arbitrary<RunInput> => inputFor(listOf(controllers), options)

const ownFrame = /^\s+at .*(controller[/\\]custom\.[jt]s|node_modules[/\\]effect[/\\]|\(<anonymous>\)|\(node:)/
/** Without the frames of the code that called the user's. */
const stackOf = (error: unknown): string => textOf(error).split("\n").filter((line) => !ownFrame.test(line)).join("\n")

/** Runs the input again to write its trace, and returns what the report adds to the violation. */
const explained = (input: RunInput, broken: Broken, options: Options, out: string): string => {
  const stacks: Array<string> = []
  const errors = new Map<string, string>()
  const controllers = options.controllers!.map(({ controller }): Hosted => ({ controller,
    threw: (error) => stacks.push(stackOf(error)),
    reconciled: (key, error) => {
      const which = `the last reconcile of ${key} by ${controller.name}`
      if (error === undefined) errors.delete(which)
      else errors.set(which, `${which} failed with ${error.reason}: ${error.message}`)
    } }))
  const { text } = record(broken.kind === "crash" ? input : pinned(input, broken), { ...options, controllers },
    { why: `a run with a custom controller violated ${broken.id}` }, broken)
  const file = join(out, `${fileNameOf(`${controllers[0]!.controller.name}-${broken.id}`)}.ndjson`)
  probeDirectory(out)
  writeText(file, text)
  return [...broken.id === noException.id ? stacks.slice(0, 1) : broken.kind === "liveness" ? errors.values() : [],
    `trace: plimsoll show ${file}`].join("\n")
}

/**
 * A predicate for fast-check: runs the cluster with the controllers. If a property is violated, it writes the trace
 * and throws. Each smaller failure overwrites the trace, so the file ends as that of the counterexample.
 */
export const controllerHolds = (
  controllers: Controller | ReadonlyArray<Controller>, given: ReadonlyArray<Property>,
  holdsOptions: HoldsOptions = {}
): (input: RunInput) => void => {
  option.validateValue("controllerHolds()", "the second argument", given, option.propertyList)
  option.validateOptions("controllerHolds()", holdsOptions, { out: option.text, record: option.callback })
  const { out = "plimsoll-out", record: onEvent } = holdsOptions
  const properties = [noException, stepsValid, ...given.map(identified)]
  const hosted = listOf(controllers).map((controller) => ({ controller }))
  const names = hosted.map(({ controller }) => controller.name)
  const options: Options = { properties, controllers: hosted }
  const holds = holdsWith(onEvent === undefined ? options : { ...options, record: onEvent },
    (input, broken) => explained(input, broken, options, out))
  return (input) => {
    const missing = names.find((name) => input.topology.customControllers?.includes(name) !== true)
    if (missing !== undefined) throw new TypeError(`the input does not run ${missing}: give it to controllerInput()`)
    holds(input)
  }
}
