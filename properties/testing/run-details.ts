/** The result of a fast-check property as data. */
import * as fc from "fast-check"

/** Runs a property as `fc.assert` does, but returns the result in place of throwing it. */
export const runDetails = async <Values>(
  property: fc.Property<Values>,
  parameters: fc.Parameters<Values>
): Promise<fc.RunDetails<Values>> => {
  const { promise, resolve } = Promise.withResolvers<fc.RunDetails<Values>>()
  const plugins = [...(parameters.plugins ?? []), () => ({ onAllRunsComplete: resolve })]
  await fc.assert(property, { ...parameters, noDefaultPlugins: true, plugins })
  return promise
}
