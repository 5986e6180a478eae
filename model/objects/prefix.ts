/** Keys of a store and the prefixes that are watched. */

/**
 * `key.startsWith(prefix)`, the prefix's last character first: each change is held against every watch, and their
 * prefixes all begin alike ("/registry/") but end at different places.
 */
export const hasPrefix = (key: string, prefix: string): boolean => {
  const last = prefix.length - 1
  return last < 0 || (last < key.length && key.charCodeAt(last) === prefix.charCodeAt(last) && key.startsWith(prefix))
}
