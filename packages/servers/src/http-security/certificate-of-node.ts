/** Sends a node's certificate to its child processes over their IPC channel, and again whenever it is renewed. */
import type { ChildProcess } from "node:child_process";
import type { KafkaNode } from "@samsa/broker";
import type { TlsListenerOptions } from "@samsa/env";
import { type CertificatePems, ServerCertificate, toCertificatePems } from "./server-certificate.ts";

interface CertificateMessage {
  readonly kind: "certificate";
  readonly texts: CertificatePems;
}

/** The node's side. */
export class NodeCertificatePublisher {
  readonly #processes = new Set<ChildProcess>();
  #message: CertificateMessage | undefined;

  /** The certificate of one listener; undefined if the listener does not use TLS. */
  static of(node: Pick<KafkaNode, "shareCertificate">, listener: string): NodeCertificatePublisher | undefined {
    const shared = new NodeCertificatePublisher();
    const certificate = node.shareCertificate(listener, (renewed) => shared.#renew(renewed));
    if (certificate === undefined) return undefined;
    shared.#renew(certificate);
    return shared;
  }

  /**
   * Sends the certificate and its renewals. The process must have an IPC channel; it may request the certificate later.
   */
  sendTo(child: ChildProcess): void {
    this.#processes.add(child);
    child.once("exit", () => this.#processes.delete(child));
    this.#send(child);
  }

  #renew(certificate: TlsListenerOptions): void {
    this.#message = { kind: "certificate", texts: toCertificatePems(certificate) };
    for (const child of this.#processes) this.#send(child);
  }

  #send(child: ChildProcess): void {
    // The process may have exited meanwhile.
    if (child.connected && this.#message !== undefined) child.send(this.#message, () => {});
  }
}

/** The child process's side. Resolves when the node has sent the certificate. */
export function receiveCertificateFromNode(): Promise<ServerCertificate> {
  return new Promise((resolve) => {
    let certificate: ServerCertificate | undefined;
    process.on("message", (message: Partial<CertificateMessage>) => {
      if (message.kind !== "certificate" || message.texts === undefined) return;
      certificate?.renew(message.texts);
      certificate ??= new ServerCertificate(message.texts);
      resolve(certificate);
    });
  });
}
