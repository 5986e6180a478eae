/** Orders API versions. Source: apimachinery pkg/version/helpers.go, v1.36. */

/** Stability, major and minor number; all -1 for a name that does not follow Kubernetes' pattern. */
const versionRank = (version: string): readonly [stability: number, major: number, minor: number] => {
  const match = /^v(\d+)(?:(alpha|beta)(\d+))?$/.exec(version)
  return match === null
    ? [-1, -1, -1]
    : [["alpha", "beta", undefined].indexOf(match[2]), Number(match[1]), Number(match[3] ?? 0)]
}

/** The preferred version first: v2, v1, v2beta1, v1beta2, v1alpha1, then other names alphabetically. */
export const compareVersions = (a: string, b: string): number => {
  const [x, y] = [versionRank(a), versionRank(b)]
  return y[0] - x[0] || y[1] - x[1] || y[2] - x[2] || Number(a > b) - Number(a < b)
}
