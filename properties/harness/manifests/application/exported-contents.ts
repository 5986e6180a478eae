/**
 * Gives the ConfigMaps and the `env` values of exported objects stand-ins, when an export is checked as manifests. A
 * stand-in must never change a verdict, so a value stays if anything in the run may read it.
 */
import type { ScriptObject } from "#model/events/steps.ts"
import { ContentStandIns } from "#harness/secrets/content-stand-ins.ts"

/** A user's expression or property that may reach these values. */
export const mayReadContents = /\b(?:env|data|binaryData)\b|configmap|\bmake\b|\w\[[a-z]|\.[.*]/i

/** Two versions of an application share this, so that equal values get equal stand-ins. */
export class ExportedContents {
  readonly #referenced = new Set<string>()
  readonly #standIns = new ContentStandIns((name) => this.#isReferenced(name))

  /** With envFrom, a variable's name may have a prefix before the ConfigMap's key. */
  #isReferenced(name: string): boolean {
    for (const variable of this.#referenced) if (variable.endsWith(name)) return true
    return false
  }

  /**
   * Returns the function that replaces the values of one of these objects. The kubelet expands $(NAME) in commands and
   * in subPathExpr, and a simulated shell expands $NAME, so those variables keep their values.
   */
  replacerFor(objects: ReadonlyArray<ScriptObject>): <T extends ScriptObject>(object: T) => T {
    const policies = objects.filter(({ kind }) => kind.endsWith("AdmissionPolicy"))
    if (mayReadContents.test(JSON.stringify(policies))) return (object) => object
    const noteReferences = (key: string, value: unknown): unknown => {
      if (!["command", "args", "subPathExpr", "value"].includes(key)) return value
      for (const [, name] of String(value).matchAll(/\$[({]?([\w.-]+)/g)) this.#referenced.add(name!)
      return value
    }
    JSON.stringify(objects, noteReferences)
    // A CRD may validate any field of a custom object.
    const isBuiltIn = ({ apiVersion }: ScriptObject): boolean => !apiVersion.includes(".")
    return (object) => (isBuiltIn(object) ? this.#standIns.applyTo(object, object.kind === "ConfigMap") : object)
  }
}
