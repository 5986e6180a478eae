import { expect, it } from "vitest"
import { compileJsonPath } from "#model/objects/json-path.ts"

const object = {
  "x.y/z": 1,
  list: [
    { id: 1, type: "Ready", off: false, "a-b": "c" },
    { id: 2, type: "(a)" }
  ]
}

it.each<[string, unknown]>([
  [".list[?(@.off)].id", [1]],
  ['.list[?(@.a-b=="c")].id', [1]],
  [".list[?(@.type=='(a)')].id", [2]],
  [".list[?(@.id >= 2)].id", [2]],
  ['.list[?(@.id=="1")].id', []],
  [".list[1,0].id", [2, 1]],
  [".list[0:3]", []],
  ["..id", [1, 2]],
  [".list.length", []],
  ["['x.y/z']", []],
  [".x\\.y/z", [1]],
  ['.list[?(@.type.toUpperCase()=="READY")]', undefined],
  [".list[(@.length-1)]", undefined],
  [".list[?(@.id==1 && @.off)]", undefined]
])("%s matches %j", (path, matches) => {
  expect(compileJsonPath(path)?.(object)).toEqual(matches)
})
