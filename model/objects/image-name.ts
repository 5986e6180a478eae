/** The grammar of image references. Source: distribution/reference regexp.go and normalize.go, v0.6. */

const label = "[a-zA-Z0-9]+(?:-+[a-zA-Z0-9]+)*"
const registry = new RegExp(`^(?:${label}(?:\\.${label})*|\\[[a-fA-F0-9:]+\\])(?::\\d+)?$`)
const pathComponent = /^[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*$/
const tag = /:\w[\w.-]{0,127}$/
const digest = /@(?:sha256:[a-f0-9]{64}|sha384:[a-f0-9]{96}|sha512:[a-f0-9]{128})$/
const imageId = /^[a-f0-9]{64}$/
const pathLength_max = 255

/** The API server accepts any name. The kubelet parses it before it looks for the image. */
export const isValidImageName = (image = ""): boolean => {
  const components = image.replace(digest, "").replace(tag, "").split("/")
  const path = components.length > 1 && registry.test(components[0]!) ? components.slice(1) : components
  if (imageId.test(image) || path.join("/").length > pathLength_max) return false
  return path.every((component) => pathComponent.test(component))
}
