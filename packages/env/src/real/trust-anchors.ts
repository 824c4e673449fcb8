/**
 * Trusts every certificate in a truststore, as Java does: also an intermediate authority without its root, a server's
 * own certificate, and an expired authority. By default OpenSSL requires a complete and unexpired chain up to a root.
 *
 * An option of OpenSSL allows the first two. For the third, each authority is added a second time with an expiry date
 * far in the future; OpenSSL does not check the signature of trusted certificates.
 */
import type { Server } from "node:tls";

const certificates = /-----BEGIN CERTIFICATE-----([^-]+)-----END CERTIFICATE-----/g;
const versionTag = 0xa0;
const utcTimeTag = 0x17;

export type CertificateAuthorities = string | Buffer | readonly (string | Buffer)[];

/** Returns Node's options `ca` and `allowPartialTrustChain`. Without authorities, Node uses its defaults. */
export function tlsTrustOptions(ca: CertificateAuthorities | undefined): {
  readonly ca?: (string | Buffer)[];
  readonly allowPartialTrustChain?: true;
} {
  if (ca === undefined) return {};
  const all = typeof ca === "string" || Buffer.isBuffer(ca) ? [ca] : ca;
  const copies = all.flatMap((each) =>
    Array.from(String(each).matchAll(certificates), ([, body = ""]) => undated(body)),
  );
  return { ca: [...all, ...copies], allowPartialTrustChain: true };
}

/** Needed because Node does not pass the option on to servers. */
export function allowPartialTrustChain(server: Server): void {
  Reflect.get(server, "_sharedCreds")?.context?.setAllowPartialTrustChain?.();
}

/** Returns the certificate with another expiry date. `body` is the base64 part of its PEM form. */
function undated(body: string): string {
  const bytes = Buffer.from(body, "base64");
  let at = contentAt(bytes, contentAt(bytes, 0));
  if (bytes[at] === versionTag) at = endAt(bytes, at);
  // Skips serial number, algorithm and issuer, which come before the two dates.
  for (let field = 0; field < 3; field++) at = endAt(bytes, at);
  const end = endAt(bytes, contentAt(bytes, at));
  bytes.write(bytes[end] === utcTimeTag ? "491231235959Z" : "99991231235959Z", contentAt(bytes, end), "latin1");
  return `-----BEGIN CERTIFICATE-----\n${bytes.toString("base64")}\n-----END CERTIFICATE-----\n`;
}

/** Returns the start of the content of the DER element at `at`. */
function contentAt(bytes: Buffer, at: number): number {
  const length = bytes[at + 1] ?? 0;
  return at + 2 + (length < 0x80 ? 0 : length - 0x80);
}

function endAt(bytes: Buffer, at: number): number {
  const begin = contentAt(bytes, at);
  const isLong = begin > at + 2;
  return begin + (isLong ? bytes.readUIntBE(at + 2, begin - at - 2) : (bytes[at + 1] ?? 0));
}
