/** A certificate and a listener with TLS, which are the same for both brokers. */
import { writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { makeCertificate } from "../../../packages/samsa/src/security/make-certificate.ts";

interface CertificateFiles {
  /** The private key and its certificate. */
  readonly store: string;
  readonly authority: string;
}

let written: Promise<CertificateFiles> | undefined;

/** All brokers of a run share the files, and Samsa would load a new certificate from them. */
export function writeCertificate(): Promise<CertificateFiles> {
  written ??= writeNewCertificate();
  return written;
}

async function writeNewCertificate(): Promise<CertificateFiles> {
  const { cert, key } = await makeCertificate({ name: "node", days: 1, hosts: ["127.0.0.1"], isAuthority: true });
  const files = { store: join(tmpdir(), "node.pem"), authority: join(tmpdir(), "ca.pem") };
  writeFileSync(files.store, key + cert);
  writeFileSync(files.authority, cert);
  return files;
}

export function tlsNodeProperties(
  [open, encrypted, controller]: readonly string[],
  certificate: CertificateFiles,
): Record<string, string> {
  const clients = `PLAINTEXT://${open},SSL://${encrypted}`;
  return {
    listeners: `${clients},CONTROLLER://${controller}`,
    "advertised.listeners": clients,
    "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT",
    "inter.broker.listener.name": "PLAINTEXT",
    "controller.quorum.voters": `1@${controller}`,
    "ssl.keystore.type": "PEM",
    "ssl.keystore.location": certificate.store,
  };
}
