/** Matches etcd keys against watched prefixes. */

/**
 * `key.startsWith(prefix)`, testing the prefix's last character first. Each change is compared with every watch, and
 * all prefixes begin with "/registry/".
 */
export const hasPrefix = (key: string, prefix: string): boolean => {
  const last = prefix.length - 1
  return last < 0 || (last < key.length && key.charCodeAt(last) === prefix.charCodeAt(last) && key.startsWith(prefix))
}
