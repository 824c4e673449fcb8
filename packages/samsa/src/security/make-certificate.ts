/** Creates certificates, for tests and for a cluster's first start. */
import { generateKeyPair, X509Certificate } from "node:crypto";
import { isIP } from "node:net";
import { promisify } from "node:util";
import { realNowMs } from "@samsa/env";
import forge from "node-forge";

/** Both in PEM. */
export interface CertificateAndKey {
  readonly cert: string;
  readonly key: string;
}

export interface CertificateRequest {
  /** The common name (CN) of the subject. */
  readonly name: string;
  readonly days: number;
  /** The DNS names and IP addresses of the machine; none for a client. */
  readonly hosts?: readonly string[];
  /** The certificate can sign others (a CA). */
  readonly isAuthority?: true;
  /** Signs the certificate; self-signed if undefined. */
  readonly issuer?: CertificateAndKey;
}

const keyBits = 2048;
const serialBytes = 16;
const dayMs = 86_400_000;
/** The certificate is valid from an hour ago, because clocks differ. */
const earlierMs = 3_600_000;
const dnsName = 2;
const ipAddress = 7;

export async function makeCertificate(request: CertificateRequest): Promise<CertificateAndKey> {
  const { name, days, hosts = [], isAuthority = false, issuer } = request;
  // The library's own key generation takes seconds.
  const { privateKey, publicKey } = await promisify(generateKeyPair)("rsa", {
    modulusLength: keyBits,
    privateKeyEncoding: { type: "pkcs8", format: "pem" },
    publicKeyEncoding: { type: "spki", format: "pem" },
  });
  const certificate = forge.pki.createCertificate();
  certificate.publicKey = forge.pki.publicKeyFromPem(publicKey);
  // The first byte is 1, because a set first bit would make the serial number negative.
  certificate.serialNumber = `01${forge.util.bytesToHex(forge.random.getBytesSync(serialBytes))}`;
  // Under a test's fake `Date`, TLS checks the real time, and the node's expiry warning checks the fake one.
  certificate.validity.notBefore = new Date(realNowMs() - earlierMs);
  certificate.validity.notAfter = new Date(Math.max(realNowMs(), Date.now()) + days * dayMs);
  const subject = [{ name: "commonName", value: name }];
  certificate.setSubject(subject);
  const authority = issuer === undefined ? certificate : forge.pki.certificateFromPem(issuer.cert);
  certificate.setIssuer(authority.subject.attributes);
  const isServerOrClient = !isAuthority || hosts.length > 0;
  // Required by RFC 5280: Python, among others, rejects certificates without it.
  certificate.setExtensions([
    { name: "basicConstraints", critical: true, cA: isAuthority },
    {
      name: "keyUsage",
      critical: true,
      ...(isAuthority && { keyCertSign: true, cRLSign: true }),
      ...(isServerOrClient && { digitalSignature: true, keyEncipherment: true }),
    },
    { name: "subjectKeyIdentifier" },
    { name: "authorityKeyIdentifier", keyIdentifier: authority.generateSubjectKeyIdentifier().getBytes() },
    ...(hosts.length === 0 ? [] : [{ name: "subjectAltName", altNames: hosts.map(alternativeName) }]),
  ]);
  certificate.sign(forge.pki.privateKeyFromPem(issuer?.key ?? privateKey), forge.md.sha256.create());
  return { cert: new X509Certificate(forge.pki.certificateToPem(certificate)).toString(), key: privateKey };
}

function alternativeName(host: string) {
  return isIP(host) === 0 ? { type: dnsName, value: host } : { type: ipAddress, ip: host };
}
