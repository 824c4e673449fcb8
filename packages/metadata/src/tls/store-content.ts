/** The contents of a key store in any format, as PEM. */
export interface KeyStoreContent {
  /** The unencrypted private key; undefined if the store only has certificates. */
  readonly key: string | undefined;
  /** In the store's order. */
  readonly certificates: readonly string[];
}

/**
 * The message completes a sentence that begins with the store's setting and location. Invariant: it contains no secret.
 */
export class KeyStoreError extends Error {
  override readonly name = "KeyStoreError";
}

export function extractPemCertificates(pem: string): string[] {
  return extractPemBlocks(pem, "CERTIFICATE");
}

/**
 * Returns the PEM blocks with that label, which may be a regular expression. Restores line breaks, which settings,
 * shells and container variables turn into spaces, and which OpenSSL needs.
 */
export function extractPemBlocks(pem: string, label: string): string[] {
  const blocks = pem.matchAll(new RegExp(`-----BEGIN (${label})-----([^-]*)-----END \\1-----`, "g"));
  return Array.from(
    blocks,
    ([, found = "", body = ""]) =>
      `-----BEGIN ${found}-----\n${body.trim().split(/\s+/).join("\n")}\n-----END ${found}-----`,
  );
}
