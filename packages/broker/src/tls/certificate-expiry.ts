/** Logs warnings about the node's own certificates: two weeks before they expire, and when they have expired. */
import { X509Certificate } from "node:crypto";
import type { Clock, Logger, TlsListenerOptions } from "@samsa/env";

const noticeMs = 14 * 24 * 60 * 60 * 1000;

export class CertificateExpiryWarnings {
  readonly #clock: Pick<Clock, "nowMs">;
  readonly #logger: Logger;
  #logged: ReadonlySet<string> = new Set();

  constructor({ clock, logger }: { readonly clock: Pick<Clock, "nowMs">; readonly logger: Logger }) {
    this.#clock = clock;
    this.#logger = logger;
  }

  /** `listeners`: the current certificate of each, by listener name. */
  check(listeners: ReadonlyMap<string, Pick<TlsListenerOptions, "cert">>): void {
    const namesByCertificate = Map.groupBy(listeners.keys(), (name) => String(listeners.get(name)?.cert));
    const lines = new Set<string>();
    for (const [cert, names] of namesByCertificate) {
      const { validTo: when } = new X509Certificate(cert);
      const leftMs = certificateExpiryMs(cert) - this.#clock.nowMs();
      if (leftMs > noticeMs) continue;
      const what = `The certificate of ${names.join(" and ")}`;
      const line =
        leftMs > 0
          ? `${what} expires on ${when}. Replace its file; that requires no restart`
          : `${what} expired on ${when}, so clients and other nodes reject it. Replace its file`;
      lines.add(line);
      if (this.#logged.has(line)) continue;
      if (leftMs > 0) this.#logger.warn(line);
      else this.#logger.error(line);
    }
    this.#logged = lines;
  }
}

export function certificateExpiryMs(certificate: string): number {
  return new X509Certificate(certificate).validToDate.getTime();
}
