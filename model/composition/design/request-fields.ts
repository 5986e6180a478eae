/** Validates the requests in a user's design. A missing field is an error, and so is a field without an effect. */

interface Fields {
  readonly required: ReadonlyArray<string>
  readonly optional?: ReadonlyArray<string>
}

const fieldsByVerb: Readonly<Record<string, Fields>> = {
  create: { required: ["target"] },
  update: { required: ["target", "object"] },
  patch: { required: ["target", "parts"] },
  delete: { required: ["target"], optional: ["preconditions", "propagationPolicy", "isForced", "isEviction"] },
  evict: { required: ["target"], optional: ["preconditions"] },
  bind: { required: ["target", "node"], optional: ["labels"] },
  get: { required: ["target"] },
  list: { required: ["of"] }
}

const policies: ReadonlyArray<unknown> = ["Background", "Foreground", "Orphan", undefined]

/** Throws an error that names the wrong field. `sender` gives the first words of its message, such as "it emits". */
export const checkRequestFields = (verb: string, given: Readonly<Record<string, unknown>>, sender: string): void => {
  const known = fieldsByVerb[verb]
  const request = `${sender} "${verb}"`
  if (known === undefined) throw new Error(`${request}; expected one of ${Object.keys(fieldsByVerb).join(", ")}`)
  const missing = known.required.find((field) => given[field] === undefined)
  if (missing !== undefined) throw new Error(`${request} without the field ${missing}`)
  const allowed = [...known.required, ...(known.optional ?? [])]
  const unknown = Object.keys(given).find((field) => given[field] !== undefined && !allowed.includes(field))
  if (unknown !== undefined) throw new Error(`${request} with the field ${unknown}; expected ${allowed.join(", ")}`)
  if (verb !== "list" && Object(given["target"]).metadata === undefined) {
    throw new Error(`the target of "${verb}" is no object with metadata`)
  }
  const precondition = Object.keys(given["preconditions"] ?? {}).find(
    (key) => !["uid", "resourceVersion"].includes(key)
  )
  if (precondition !== undefined) {
    throw new Error(`it has the precondition ${precondition}; expected uid or resourceVersion`)
  }
  if (!policies.includes(given["propagationPolicy"])) {
    const policy = String(given["propagationPolicy"])
    throw new Error(`${request} with the propagationPolicy ${policy}; expected Background, Foreground or Orphan`)
  }
}
