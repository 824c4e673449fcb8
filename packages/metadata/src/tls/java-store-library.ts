/**
 * The libraries that read Java's key stores: jks-js, and node-forge below it. Their hash functions are replaced by
 * Node's: ten thousand rounds in JavaScript would block the event loop for half a second.
 */
import { createHash, pbkdf2Sync } from "node:crypto";
import { toPem } from "jks-js";
import forge from "node-forge";
import { extractPemCertificates, type KeyStoreContent } from "./store-content.ts";

export { readJceks } from "./jceks-store.ts";

const blockBytes = 64;

for (const name of ["sha1", "sha256"] as const) {
  // The type declarations lack some members of a digest that the library needs.
  Reflect.set(forge.md[name], "create", () => {
    let hash = createHash(name);
    const digest = {
      algorithm: name,
      blockLength: blockBytes,
      digestLength: name === "sha1" ? 20 : 32,
      start() {
        hash = createHash(name);
        return digest;
      },
      update(text: string, encoding?: string) {
        hash.update(text, encoding === "utf8" ? "utf8" : "latin1");
        return digest;
      },
      digest: () => forge.util.createBuffer(hash.digest("latin1")),
    };
    return digest;
  });
}

const bytesOf = (text: string) => Buffer.from(text, "latin1");
Reflect.set(
  forge.pkcs5,
  "pbkdf2",
  (password: string, salt: string, rounds: number, bytes: number, digest?: { readonly algorithm: string }) =>
    pbkdf2Sync(bytesOf(password), bytesOf(salt), rounds, bytes, digest?.algorithm ?? "sha1").toString("latin1"),
);

export function readJks(bytes: Buffer, password: string, keyPassword: string | undefined): KeyStoreContent {
  const entries = Object.values(toPem(bytes, password, keyPassword));
  const certificates = entries.flatMap(({ ca = "", cert = "" }) => extractPemCertificates(ca + cert));
  return { key: entries.find(({ key }) => key !== undefined)?.key, certificates };
}

export function readPkcs12(bytes: Buffer, password: string): KeyStoreContent {
  const store = forge.pkcs12.pkcs12FromAsn1(forge.asn1.fromDer(bytes.toString("latin1")), password);
  const bags = store.safeContents.flatMap(({ safeBags }) => safeBags);
  // The library only parses RSA keys, and returns others as ASN.1.
  const keys = bags.flatMap(({ key, asn1 }) => {
    if (key) return forge.pki.wrapRsaPrivateKey(forge.pki.privateKeyToAsn1(key));
    return key === null && asn1 ? asn1 : [];
  });
  const certificates = bags.flatMap(({ type, cert, asn1 }) => {
    if (cert) return forge.pki.certificateToAsn1(cert);
    return type === forge.pki.oids.certBag && asn1 ? asn1 : [];
  });
  const [key] = keys;
  return {
    key: key === undefined ? undefined : pemOf(key, "PRIVATE KEY"),
    certificates: certificates.map((certificate) => pemOf(certificate, "CERTIFICATE")),
  };
}

function pemOf(value: forge.asn1.Asn1, type: string): string {
  return forge.pem
    .encode({ type, body: forge.asn1.toDer(value).getBytes() })
    .replaceAll("\r", "")
    .trim();
}
