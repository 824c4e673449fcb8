/** Describes why a client's TLS handshake failed, for the node's log. */
import type { X509Certificate } from "node:crypto";

/** Descriptions by OpenSSL's reason. */
const reasons: ReadonlyMap<string, string> = new Map([
  ["tlsv1 alert unknown ca", "the client does not trust the CA of this node's certificate"],
  ["sslv3 alert certificate unknown", "the client rejects this node's certificate"],
  ["ssl/tls alert certificate unknown", "the client rejects this node's certificate"],
  ["sslv3 alert bad certificate", "the client rejects this node's certificate"],
  ["ssl/tls alert bad certificate", "the client rejects this node's certificate"],
  ["sslv3 alert certificate expired", "the client considers this node's certificate expired"],
  ["ssl/tls alert certificate expired", "the client considers this node's certificate expired"],
  ["no shared cipher", "it shares no cipher suite with this listener (ssl.cipher.suites)"],
  ["unsupported protocol", "it supports no TLS version of this listener (ssl.enabled.protocols)"],
  ["wrong version number", "it does not use TLS"],
]);

/** Returns undefined if the client has merely disconnected. */
export function describeHandshakeFailure(error: Error): string | undefined {
  const code = "code" in error ? error.code : undefined;
  if (code === "ECONNRESET" || code === "EPIPE") return undefined;
  const reason = "reason" in error && typeof error.reason === "string" ? error.reason : undefined;
  return reason === undefined ? error.message : (reasons.get(reason) ?? reason);
}

/** `error` is Node's error code for a certificate. */
export function describeCertificateFailure(error: unknown): string {
  const code = String(Error.isError(error) && "code" in error ? error.code : error);
  return certificateReasons.get(code) ?? code;
}

const certificateReasons: ReadonlyMap<string, string> = new Map([
  ["UNABLE_TO_VERIFY_LEAF_SIGNATURE", "it is not signed by a CA in the truststore"],
  ["UNABLE_TO_GET_ISSUER_CERT", "it is not signed by a CA in the truststore"],
  ["UNABLE_TO_GET_ISSUER_CERT_LOCALLY", "it is not signed by a CA in the truststore"],
  ["SELF_SIGNED_CERT_IN_CHAIN", "it is not signed by a CA in the truststore"],
  ["DEPTH_ZERO_SELF_SIGNED_CERT", "it is self-signed and not in the truststore"],
  ["CERT_HAS_EXPIRED", "it has expired"],
  ["CERT_NOT_YET_VALID", "it is not valid yet"],
  // Node has no error code for this.
  ["UNSPECIFIED", "its key or signature is too weak for OpenSSL"],
  ["INVALID_PURPOSE", "it is not valid for clients (extended key usage)"],
]);

const rsaKeyBitsMin = 1024;
/** The DER-encoded identifiers of RSA signatures with MD2, MD4 and MD5. */
const brokenSignatures = ["02", "03", "04"].map((last) => Buffer.from(`06092a864886f70d0101${last}`, "hex"));

/** Returns why a trusted certificate is too weak to prove anything: it could be forged. The limits are Java's. */
export function describeCertificateWeakness(certificate: X509Certificate | undefined): string | undefined {
  for (let next = certificate; next !== undefined; next = next.issuerCertificate) {
    // The last certificate of the chain is trusted itself, so its signature does not matter.
    if (next.checkIssued(next)) return undefined;
    const { modulusLength = rsaKeyBitsMin } = next.publicKey.asymmetricKeyDetails ?? {};
    if (modulusLength < rsaKeyBitsMin) return `a key of ${modulusLength} bits is too short`;
    const { raw } = next;
    if (brokenSignatures.some((signature) => raw.includes(signature)))
      return "its signature uses MD5 or an older algorithm";
  }
  return undefined;
}
