/** Whether a truststore trusts a certificate. */
import { X509Certificate } from "node:crypto";
import type { TlsListenerOptions } from "@samsa/env";
import { extractPemCertificates } from "@samsa/metadata/tls";

/** `cert`: the certificate itself, and the intermediate ones that are sent with it. */
export function isCertificateTrusted({ cert, ca }: Pick<TlsListenerOptions, "cert" | "ca">): boolean {
  const sent = extractPemCertificates(String(cert)).map((pem) => new X509Certificate(pem));
  const trusted = [ca ?? []].flat().map((pem) => new X509Certificate(pem));
  let next = sent.shift();
  while (next !== undefined) {
    const certificate: X509Certificate = next;
    const hasSigned = (other: X509Certificate) => certificate.checkIssued(other) && certificate.verify(other.publicKey);
    if (trusted.some((other) => other.raw.equals(certificate.raw) || hasSigned(other))) return true;
    const issuer = sent.findIndex(hasSigned);
    [next] = issuer < 0 ? [] : sent.splice(issuer, 1);
  }
  return false;
}
