/** Hides the values of Secrets that a user's claims quote, because a trace has the text of each claim. */
import { readsData } from "#properties/framework/expectations/hidden-values.ts"
import { isSecret } from "#properties/framework/expectations/secrets.ts"
import type { KnownSecrets } from "#harness/secrets/known-secrets.ts"
import { mapChildren } from "#harness/secrets/values.ts"

const expressionFields: ReadonlySet<string> = new Set(["always", "eventually", "that", "until"])

/** Changes only the steps and expectations, at any depth, that read values, and which stand-ins leave undecided. */
export const withoutQuotedValues = <T>(data: T, known: KnownSecrets): T =>
  mapChildren(data, (child, key) => {
    if (typeof child !== "string") return withoutQuotedValues(child, known)
    const readsValues = expressionFields.has(key) && isSecret(Object(Object(data).select)) && readsData(child)
    return readsValues ? known.mask(child) : child
  })
