/**
 * Endings of a manifest, with the value that kubectl reads for the key `a`. Undefined means that kubectl refuses it.
 */
export const yamlCases: ReadonlyArray<readonly [text: string, value: unknown]> = [
  ["a:\n  b: [c,\n  d,\ne]", { b: ["c", "d", "e"] }],
  ["a:\n- b: {\n  c: d\n}", [{ b: { c: "d" } }]],
  ['a:\n  b: "c\n  d\\\ne"', { b: "c de" }],
  ["a: 'b''\n\nc'", "b'\nc"],
  ['a: "it\\\'s \\\\/"', "it's \\/"],
  ["a: [cat, -]", ["cat", "-"]],
  ["a: [b:, c:d]", ["b:", "c:d"]],
  ["a: b\n---# comment", "b"],
  ["a:\n|\n b", "b\n"],
  ['a: |\n  b: ["?\n  \t&c.d', 'b: ["?\n\t&c.d\n'],
  ["a: b\n  'c [?", "b 'c [?"],
  ["a:\tb\t# comment", "b"],
  ["a: [b,\n\t]", ["b"]],
  ["b: &c d\na: {*c: e}", { d: "e" }],
  ['a: "b"#comment', "b"],
  ["a: b\n\t\nc: d", undefined],
  ["a:\n-\tb", undefined],
  ["a: [http://h/p?x=1]", undefined],
  ['a: "a\\/b"', undefined],
  ['a: "\\ud83d\\ude00"', undefined],
  ["a: &a.b c", undefined],
  ["a: b\u001bc", undefined],
  ["a: b\n--- null", undefined],
  ["a\n : b", undefined]
]

export const manifestEndingIn = (text: string): string =>
  `apiVersion: example.com/v1\nkind: Kettle\nmetadata:\n  name: a\n${text}\n`
