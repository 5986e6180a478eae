import { expect, it } from "vitest"
import { deploymentWith } from "#model/composition/samples.ts"
import * as column from "#model/composition/searched-fields.ts"
import { builtInKind, builtInResources } from "#model/kinds/catalogue.ts"
import { fields } from "#model/objects/fields.ts"
import { annotations } from "#model/objects/fields/annotations.ts"

const strayIn = (listed, table) =>
  Object.entries(listed).flatMap(([type, names]) =>
    Object.keys(names).filter((name) => table[type]?.[name]?.support !== "modelled")
  )

it("the search's column lists only modelled rows and built-in kinds", () => {
  expect([...strayIn(column.fieldsInSearch, fields), ...strayIn(column.annotationsInSearch, annotations)]).toEqual([])
  const kinds = builtInResources.map((resource) => builtInKind(resource).kind)
  expect(kinds).toEqual(expect.arrayContaining(Object.keys(column.kindsInSearch)))
})

it("a field that the column lacks is named", () => {
  const volumes = [{ name: "a", emptyDir: {} }]
  expect(column.unsearchedFieldsOf(deploymentWith({ paused: false }, { volumes, hostAliases: [{}] }))).toEqual([])
  const withClaim = [...volumes, { name: "b", persistentVolumeClaim: { claimName: "b" } }]
  expect(column.unsearchedFieldsOf(deploymentWith({ paused: true }, { volumes: withClaim }))).toEqual([
    "spec.paused",
    "spec.template.spec.volumes[1].persistentVolumeClaim"
  ])
})
