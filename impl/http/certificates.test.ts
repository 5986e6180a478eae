/** OpenSSL reads the certificates. */
import { createPrivateKey, X509Certificate } from "node:crypto"
import { expect, it } from "vitest"
import { certify } from "#impl/http/certificates.ts"

it("makes a self-signed authority for its names and addresses", async () => {
  const addresses = ["127.0.0.2", "::1", "fd00::", "fd00::a:1", "1:2:3:4:5:6:7:8", "::ffff:10.0.0.1"]
  const { cert, key } = await certify({ name: "api", hosts: ["localhost", "fe80::1%eth0", ...addresses] })
  const read = new X509Certificate(cert)
  expect([read.ca, read.verify(read.publicKey), read.checkPrivateKey(createPrivateKey(key))]).not.toContain(false)
  expect([...addresses, "fe80::1"].filter((address) => read.checkIP(address) === undefined)).toEqual([])
  expect([read.checkHost("localhost"), read.checkIP("127.0.0.1")]).toEqual(["localhost", undefined])
  expect([read.validFrom, read.validTo]).toEqual(["Jan  1 00:00:00 2000 GMT", "Dec 31 23:59:59 9999 GMT"])
})

it("signs a user's certificate with an authority", async () => {
  const authority = await certify({ name: "é, and more", organizations: ["a", "b"] })
  const [issuer, user] = [authority, await certify({ name: "jo", organizations: ["x", "y"] }, authority)]
    .map(({ cert }) => new X509Certificate(cert))
  expect([user.ca, user.checkIssued(issuer), user.verify(issuer.publicKey)]).toEqual([false, true, true])
  expect(user.subject).toBe("CN=jo\nO=x\nO=y")
})
