/** Source: apiextensions-apiserver pkg/apiserver/customresource_handler.go, v1.36. */
import type { Definition, Version } from "#model/objects/custom-resource-definition.ts"
import { compareVersions } from "#model/objects/definition/version-order.ts"

/** The warning that every request for a deprecated version gets. */
export const deprecationWarnings = ({ spec }: Definition, version: Version): ReadonlyArray<string> => {
  if (version.deprecated !== true) return []
  if (version.deprecationWarning !== undefined) return [version.deprecationWarning]
  const titleOf = (name: string): string => `${spec.group}/${name} ${spec.names.kind}`
  const [newest] = spec.versions
    .filter(({ deprecated, name, served }) => served && !deprecated && compareVersions(name, version.name) < 0)
    .map(({ name }) => name)
    .toSorted(compareVersions)
  return [`${titleOf(version.name)} is deprecated${newest === undefined ? "" : `; use ${titleOf(newest)}`}`]
}
