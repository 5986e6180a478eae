/** Checks the fields that a CEL expression reads against the schema of the selected kind. */
import type { ASTNode } from "@marcbachmann/cel-js"
import { ownValue } from "#model/objects/own.ts"
import type { Expression } from "#properties/expectations/cel.ts"
import { type FieldSchema, type KnownKind, resolved } from "#properties/expectations/kinds.ts"
import { childrenOf, loopMacros } from "#properties/expectations/syntax.ts"
import { nearestHint } from "#properties/nearest-name.ts"

/** What a subexpression may give. A field exists if one of the schemas allows it, or if there is no schema. */
interface Shape {
  readonly path: string
  readonly schemas: ReadonlyArray<FieldSchema>
}
type Variables = ReadonlyMap<string, Shape>

const anything: Shape = { path: "", schemas: [{}] }
/** The shape of `[]` and `{}`, which add no field to their alternative. */
const empty: Shape = { path: "", schemas: [] }

const either = (shapes: ReadonlyArray<Shape>): Shape => ({
  path: shapes.find(({ path }) => path !== "")?.path ?? "",
  schemas: [...new Set(shapes.flatMap(({ schemas }) => schemas))]
})

const listOf = ({ path, schemas }: Shape): Shape => ({
  path,
  schemas: schemas.map((items) => ({ type: "array", items }))
})

const valuesOf = ({ additionalProperties }: FieldSchema): FieldSchema =>
  typeof additionalProperties === "object" ? resolved(additionalProperties) : {}

const itemsOf = (schema: FieldSchema): FieldSchema =>
  schema["x-kubernetes-preserve-unknown-fields"] === true ? {} : resolved(schema.items)

/** Undefined if the schema rules the field out. */
const fieldSchema = (schema: FieldSchema, name: string): FieldSchema | undefined => {
  const declared = ownValue(schema.properties ?? {}, name)
  if (declared !== undefined) return resolved(declared)
  if (schema.additionalProperties || schema["x-kubernetes-preserve-unknown-fields"] === true) return valuesOf(schema)
  const isFreeForm = schema.properties === undefined && (schema.type ?? "object") === "object"
  return isFreeForm ? {} : undefined
}

const literalText = (node: ASTNode): string | undefined =>
  node.op === "value" && typeof node.args === "string" ? node.args : undefined

class PathChecker {
  /** The first unknown field, with the nearest known one. */
  unknown: string | undefined

  shapeOf(node: ASTNode, variables: Variables): Shape {
    if (node.op === "id") return variables.get(node.args) ?? anything
    if (node.op === "rcall") return this.#method(...node.args, variables)
    const operands = childrenOf(node).map((child) => this.shapeOf(child, variables))
    switch (node.op) {
      case ".":
      case ".?":
        return this.#field(operands[0]!, node.args[1])
      case "[]":
      case "[?]":
        return this.#index(operands[0]!, node.args[1])
      case "in":
        if (operands[1]!.schemas.every(({ type }) => type === "object")) this.#index(operands[1]!, node.args[0])
        return anything
      case "?:":
        return either(operands.slice(1))
      case "+":
        return either(operands)
      case "list":
        return listOf(either(operands))
      case "map":
        return operands.length === 0 ? empty : anything
      default:
        return anything
    }
  }

  #field(parent: Shape, name: string): Shape {
    const path = parent.path === "" ? name : `${parent.path}.${name}`
    const schemas = parent.schemas.flatMap((schema) => fieldSchema(schema, name) ?? [])
    if (schemas.length > 0 || parent.schemas.length === 0) return { path, schemas }
    const names = parent.schemas.flatMap(({ properties }) => Object.keys(properties ?? {}))
    const hint = nearestHint("field", name, names) || `; a value of type ${parent.schemas[0]!.type} has no fields`
    this.unknown ??= `"${path}"${hint}`
    return anything
  }

  #index(parent: Shape, key: ASTNode): Shape {
    const name = literalText(key)
    if (name !== undefined) return this.#field(parent, name)
    const schemas = parent.schemas.map((schema) => (schema.type === "array" ? itemsOf(schema) : valuesOf(schema)))
    return { ...parent, schemas }
  }

  #method(name: string, receiverNode: ASTNode, args: ReadonlyArray<ASTNode>, variables: Variables): Shape {
    const receiver = this.shapeOf(receiverNode, variables)
    const binding = (shape: Shape): Variables => new Map(variables).set(String(args[0]!.args), shape)
    if (name === "bind") return this.shapeOf(args[2]!, binding(this.shapeOf(args[1]!, variables)))
    if (!loopMacros.has(name)) {
      const given = args.map((argument) => this.shapeOf(argument, variables))
      return ["or", "orValue", "value"].includes(name) ? either([receiver, ...given]) : anything
    }
    const element = { ...receiver, schemas: receiver.schemas.map(itemsOf) }
    const bodies = args.slice(1).map((body) => this.shapeOf(body, binding(element)))
    if (name === "map") return listOf(bodies.at(-1)!)
    return name === "filter" ? listOf(element) : anything
  }
}

/** Describes the first field that none of the kinds has. They are the kinds of one name. */
export const unknownField = ({ ast }: Expression, kinds: ReadonlyArray<KnownKind>): string | undefined => {
  const object = { path: "", schemas: kinds.flatMap(({ schemas }) => schemas) }
  const checker = new PathChecker()
  checker.shapeOf(ast, new Map(Object.entries({ object, objects: listOf(object) })))
  return checker.unknown && `${kinds[0]?.kind ?? "the object"} has no field ${checker.unknown}`
}
