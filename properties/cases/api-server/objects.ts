/** The steps that the API server's cases share. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { after, container, createPod, type Fields } from "#harness/generate/sessions/steps.ts"
import type { EndState } from "#properties/cases/case.ts"
import { counted, manual } from "#properties/cases/objects.ts"

/** ASSUMED: admission's caches have the earlier objects by then. */
export const later = (step: SessionStep): SessionStep => after(1_500, step)

/** A pod that no scheduler takes. `main` has further fields of its container. */
export const pod = (name: string, spec: Fields = {}, main: Fields = {}, metadata: Fields = {}): SessionStep =>
  createPod(name, manual({ containers: [container(main)], ...spec }), metadata)

export const onePodWith = (spec: Fields): ReadonlyArray<EndState> => counted("pods", 1, { spec })
