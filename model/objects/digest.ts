/**
 * A digest of a set of objects. Each revision changes one object, so the set of resourceVersions identifies the state.
 * Both a cache and the property that checks it can update the sum of their terms in O(1).
 */

/** What the object at this revision adds to the digest; sums are taken modulo 2^32. */
const digestTerm = (revision: number): number => {
  const mixed = Math.imul(revision ^ (revision >>> 15), 0x2c1b3c6d)
  return Math.imul(mixed ^ (mixed >>> 12), 0x297a2d39) >>> 0
}

export const digestPlus = (digest: number, revision: number): number => (digest + digestTerm(revision)) >>> 0
export const digestMinus = (digest: number, revision: number): number => (digest - digestTerm(revision)) >>> 0
