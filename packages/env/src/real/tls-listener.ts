/**
 * The server side of TLS, with `node:tls`: takes accepted sockets and returns them when the handshake is done.
 *
 * Clients before the end of their handshake must not use many resources. Memory for a handshake is allocated when its
 * first bytes arrive. Handshakes start one by one, with pauses for other work. A connection is closed if its handshake
 * takes longer than `handshakeMsMax`.
 *
 * Invariants: each socket is removed from `#handshakes` when its handshake is done or when it is closed; `encrypted` is
 * called at most once for it.
 */

import type net from "node:net";
import type { Server, TLSSocket } from "node:tls";
import type { Logger } from "../logger.ts";
import type { TlsListenerOptions } from "../network.ts";
import { realClock } from "./clock.ts";
import { sendTlsAlert, underlyingTcpSocket } from "./socket-handle.ts";
import { setImmediate } from "./timers.ts";
import { describeCertificateFailure, describeCertificateWeakness, describeHandshakeFailure } from "./tls-failure.ts";
import { allowPartialTrustChain, tlsTrustOptions } from "./trust-anchors.ts";

/** The time from accepting the connection to the end of the handshake. */
const handshakeMsMax = 30_000;
/** The most concurrent handshakes, at about 80 KB each. Beyond it, the oldest is closed. */
const handshakesMax = 500;
/**
 * A handshake computes a signature, which takes a millisecond or more. The pause before the next one is this multiple
 * of its duration.
 */
const pauseShare = 2;
/** How long a refused client has to close the connection itself. */
const alertMsMax = 1000;
const handshakeRecord = 0x16;

interface PendingHandshake {
  readonly socket: net.Socket;
  readonly sinceMs: number;
  readonly encrypted: (socket: TLSSocket) => void;
  isInProgress: boolean;
}

export interface TlsListenerLimits {
  readonly handshakeMsMax: number;
  readonly handshakesMax: number;
}

export class TlsListener {
  readonly #logger: Logger;
  readonly #limits: TlsListenerLimits;
  readonly #server: Server;
  #clientAuth: TlsListenerOptions["clientAuth"];
  /** Connections without a completed handshake by their addresses, in order of arrival. */
  readonly #handshakes = new Map<string, PendingHandshake>();
  /** Clients that have sent data and whose handshake has not started. */
  readonly #waiting: PendingHandshake[] = [];
  /** A handshake has just started, so the next one waits. */
  #isPausing = false;
  #inProgress = 0;
  #hasTimer = false;

  /** Throws the platform's error if the options are invalid. */
  constructor(options: TlsListenerOptions, logger: Logger, limits: Partial<TlsListenerLimits> = {}) {
    this.#logger = logger;
    this.#limits = { handshakeMsMax, handshakesMax, ...limits };
    this.#clientAuth = options.clientAuth;
    const { createServer } = process.getBuiltinModule("node:tls");
    const requestsCertificate = options.clientAuth !== "none";
    this.#server = createServer({
      ...contextOptions(options),
      requestCert: requestsCertificate,
      // Otherwise Node would close the connection without an alert.
      rejectUnauthorized: false,
    });
    allowPartialTrustChain(this.#server);
    this.#server.on("secureConnection", (socket) => this.#verify(socket));
    this.#server.on("tlsClientError", (error, socket) => this.#fail(socket, describeHandshakeFailure(error)));
  }

  renew(options: TlsListenerOptions): void {
    this.#server.setSecureContext(contextOptions(options));
    allowPartialTrustChain(this.#server);
  }

  /** The listener owns the socket until it calls `encrypted` or the socket is closed. */
  accept(socket: net.Socket, encrypted: (socket: TLSSocket) => void): void {
    const client: PendingHandshake = { socket, encrypted, sinceMs: realClock.monotonicMs(), isInProgress: false };
    const key = addressOf(socket);
    this.#handshakes.set(key, client);
    socket.once("close", () => this.#forget(key, client));
    socket.once("readable", () => this.#readFirstBytes(client));
    if (!this.#hasTimer) this.#setTimer(this.#limits.handshakeMsMax);
  }

  #readFirstBytes(client: PendingHandshake): void {
    const { socket } = client;
    const first: Buffer | null = socket.read();
    // The client has closed the connection.
    if (first === null) return void socket.destroy();
    if (first[0] !== handshakeRecord) {
      this.#refuse(socket, "it does not use TLS, which this listener requires");
      socket.destroy();
      return;
    }
    socket.unshift(first);
    this.#waiting.push(client);
    if (this.#isPausing) return;
    this.#isPausing = true;
    setImmediate(() => this.#beginNext());
  }

  #beginNext(): void {
    const client = this.#waiting.shift();
    this.#isPausing = client !== undefined;
    if (client === undefined) return;
    const begunMs = realClock.monotonicMs();
    if (!client.socket.destroyed) this.#begin(client);
    // OpenSSL sends its response within this turn.
    setImmediate(() => {
      const tookMs = realClock.monotonicMs() - begunMs;
      if (this.#waiting.length === 0) this.#beginNext();
      else realClock.setTimer(pauseShare * tookMs, () => this.#beginNext(), { background: true });
    });
  }

  #begin(client: PendingHandshake): void {
    if (this.#inProgress >= this.#limits.handshakesMax) this.#closeOldest();
    client.isInProgress = true;
    this.#inProgress++;
    this.#server.emit("connection", client.socket);
  }

  #closeOldest(): void {
    for (const { socket, isInProgress } of this.#handshakes.values()) {
      if (!isInProgress || socket.destroyed) continue;
      this.#refuse(socket, `it was the oldest of ${this.#limits.handshakesMax} unfinished handshakes`);
      socket.destroy();
      return;
    }
  }

  /** Checks the client's certificate after the handshake. */
  #verify(socket: TLSSocket): void {
    const key = addressOf(socket);
    const client = this.#handshakes.get(key);
    if (client === undefined) return void socket.destroy();
    const shown = this.#clientAuth === "none" ? undefined : socket.getPeerX509Certificate();
    const isShown = shown !== undefined;
    const failure = socket.authorized
      ? describeCertificateWeakness(shown)
      : describeCertificateFailure(socket.authorizationError);
    if (isShown && failure !== undefined) {
      this.#refuse(socket, `its certificate is rejected: ${failure}`);
    } else if (!isShown && this.#clientAuth === "required") {
      this.#refuse(socket, "it presented no certificate, but ssl.client.auth=required");
    } else {
      this.#forget(key, client);
      client.encrypted(socket);
      return;
    }
    socket.on("error", () => {});
    // Called from within OpenSSL's handshake, where no other function of it may be called.
    setImmediate(() => {
      if (socket.destroyed) return;
      sendTlsAlert(socket);
      // Data that a client has not read before its connection is destroyed may be lost.
      socket.resume().end();
      realClock.setTimer(alertMsMax, () => socket.destroy(), { background: true });
    });
  }

  #fail(socket: TLSSocket, reason: string | undefined): void {
    if (reason !== undefined) this.#refuse(socket, reason);
    socket.destroy();
  }

  #refuse(socket: net.Socket, reason: string): void {
    const { remoteAddress, remotePort } = underlyingTcpSocket(socket);
    this.#logger.warn(`Closed connection from ${remoteAddress}:${remotePort} during the TLS handshake: ${reason}`);
  }

  #forget(key: string, client: PendingHandshake): void {
    if (this.#handshakes.get(key) !== client) return;
    this.#handshakes.delete(key);
    if (client.isInProgress) this.#inProgress--;
  }

  #setTimer(delayMs: number): void {
    this.#hasTimer = true;
    realClock.setTimer(delayMs, () => this.#closeLate(), { background: true });
  }

  #closeLate(): void {
    this.#hasTimer = false;
    const latestMs = realClock.monotonicMs() - this.#limits.handshakeMsMax;
    for (const { socket, sinceMs } of this.#handshakes.values()) {
      if (sinceMs > latestMs) {
        this.#setTimer(sinceMs - latestMs);
        return;
      }
      // The socket may have just been closed, and that was logged already.
      if (socket.destroyed) continue;
      this.#refuse(socket, `it did not finish within ${this.#limits.handshakeMsMax} ms`);
      socket.destroy();
    }
  }
}

function contextOptions(options: TlsListenerOptions) {
  const { ca, cert, key, passphrase, clientAuth, minVersion, maxVersion } = options;
  const { DEFAULT_CIPHERS: defaults } = process.getBuiltinModule("node:tls");
  const requested = options.ciphers ?? defaults;
  // By default OpenSSL refuses RSA keys of 1,024 bits and SHA-1, which Java accepts; `describeCertificateWeakness` refuses weaker ones.
  // The security level is part of the cipher list for TLS 1.2, so it cannot be set if that is empty.
  const takesOld = clientAuth !== "none" && requested.split(":").some((name) => !name.startsWith("TLS_"));
  const ciphers = takesOld ? `${requested}:@SECLEVEL=0` : options.ciphers;
  return { ...tlsTrustOptions(ca), cert, key, passphrase, ciphers, minVersion, maxVersion };
}

/** Identifies a connection by both of its addresses, for the TCP and the TLS socket alike. */
function addressOf({ localAddress, remoteAddress, remotePort }: net.Socket): string {
  return `${localAddress} ${remoteAddress} ${remotePort}`;
}
