/** Keys and certificates in PEM, from a file or from the value of a setting (KIP-651). */
import { createPrivateKey } from "node:crypto";
import { extractPemBlocks, extractPemCertificates, type KeyStoreContent, KeyStoreError } from "./store-content.ts";

/** `keyPassword`: the password of an encrypted private key. Throws `KeyStoreError`. */
export function readPem(text: string, keyPassword: string | undefined): KeyStoreContent {
  const [key] = extractPemBlocks(text, "[A-Z ]*PRIVATE KEY");
  return {
    key: key === undefined ? undefined : plainKey(key, keyPassword),
    certificates: extractPemCertificates(text),
  };
}

function plainKey(key: string, passphrase: string | undefined): string {
  try {
    const read = createPrivateKey({ key, ...(passphrase === undefined ? {} : { passphrase }) });
    return read.export({ type: "pkcs8", format: "pem" }).toString();
  } catch {
    // The platform's error message may contain parts of the key.
    const isEncrypted = key.includes("ENCRYPTED");
    if (!isEncrypted) throw new KeyStoreError("the private key is invalid; it must be in PKCS#8 format");
    throw new KeyStoreError(
      passphrase === undefined
        ? "the private key is encrypted, but ssl.key.password is not set"
        : "ssl.key.password is wrong for the private key",
    );
  }
}
