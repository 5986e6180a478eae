import { expect, it } from "vitest"
import { withImages } from "#harness/modes/controller/trials/samples.ts"

const sampleWith = (image) => ({
  apiVersion: "example.com/v1",
  kind: "Sandbox",
  metadata: { name: "a" },
  spec: { initImage: image, pod: { containers: [{ name: "a", image, args: ["${IMAGE}"] }] } }
})

it.each(["${IMAGE}", "<IMAGE>", "$REGISTRY/web:1", "example.com/web:$(TAG)", "ko://example.com/cmd"])(
  "replaces the placeholder %s in images, and nothing else",
  (image) => expect(withImages(sampleWith(image))).toEqual(sampleWith("example.com/image:1.0"))
)

it.each(["nginx:1.27", "https://example.com/disk.qcow2", "Ubuntu 24.04"])("keeps the image %s", (image) => {
  const sample = sampleWith(image)
  expect(withImages(sample)).toBe(sample)
})
