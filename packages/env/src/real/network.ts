/**
 * The real network: TCP with `node:net`, and WebSockets for destinations with a URL.
 *
 * There are two ways of reading with the same behaviour. Fast: the kernel fills the owner's buffer. Copying: Node
 * returns a buffer of its own, which is copied; used where the socket's handle does not have the expected properties
 * (docs/internals/network.md#reading).
 */

import assert from "node:assert";
import dns from "node:dns";
import net from "node:net";
import type { Logger } from "../logger.ts";
import type {
  ConnectDestination,
  Connection,
  ConnectionOwner,
  Listener,
  Network,
  SocketFactory,
  TlsListenerOptions,
} from "../network.ts";
import { realClock } from "./clock.ts";
import { RealConnection, tcpOptions } from "./connection.ts";
import { setImmediate } from "./timers.ts";
import { TlsListener } from "./tls-listener.ts";
import { WebSocketConnection } from "./web-socket.ts";

export interface RealNetworkOptions {
  readonly logger: Logger;
  /** Opens the sockets of outgoing connections. */
  readonly createSocket?: SocketFactory | undefined;
  /** `copying` disables fast reading. */
  readonly reading?: "fast" | "copying";
}

export class RealNetwork implements Network {
  readonly #logger: Logger;
  readonly #fast: boolean;
  readonly #createSocket: SocketFactory | undefined;
  #connections = 0;

  constructor(options: RealNetworkOptions) {
    this.#logger = options.logger;
    this.#createSocket = options.createSocket;
    this.#fast = options.reading !== "copying";
  }

  async listen(
    { host, port, tls }: { host: string; port: number; tls?: TlsListenerOptions | undefined },
    accept: (connection: Connection) => ConnectionOwner,
  ): Promise<Listener> {
    const address = host === "" || host === "0.0.0.0" ? { port } : { host: await this.addressOf(host), port };
    const encryption = tls === undefined ? undefined : new TlsListener(tls, this.#logger);
    const server = net.createServer({ pauseOnConnect: true, ...tcpOptions });
    server.on("connection", (accepted) => {
      const id = ++this.#connections;
      if (encryption === undefined) RealConnection.accept(id, this.#fast, accepted, accept);
      else RealConnection.acceptEncrypted(id, encryption, accepted, accept);
    });
    return new Promise((resolve, reject) => {
      server.once("error", reject);
      server.listen(address, () => {
        server.off("error", reject);
        // After `listening`, errors concern single connections (no file descriptors left), and the listener continues.
        server.on("error", (error) => this.#logger.warn("Accepting a connection failed", { error: error.message }));
        resolve(new RealListener(server, encryption));
      });
    });
  }

  connect(address: ConnectDestination, owner: ConnectionOwner): Connection {
    const { tls, url } = address;
    if (url !== undefined)
      return new WebSocketConnection(++this.#connections, { ...address, url }, { clock: realClock, owner });
    if (this.#createSocket) return RealConnection.connectWith(++this.#connections, address, this.#createSocket, owner);
    if (tls !== undefined) return RealConnection.connectEncrypted(++this.#connections, { ...address, tls }, owner);
    return RealConnection.connect(++this.#connections, this.#fast, address, owner);
  }

  async addressOf(host: string): Promise<string> {
    return (await dns.promises.lookup(host, { order: "ipv4first" })).address;
  }
}

class RealListener implements Listener {
  readonly host: string;
  readonly port: number;
  readonly #server: net.Server;
  readonly #encryption: TlsListener | undefined;

  constructor(server: net.Server, encryption: TlsListener | undefined) {
    const address = server.address();
    assert(address !== null && typeof address === "object");
    this.host = address.address;
    this.port = address.port;
    this.#server = server;
    this.#encryption = encryption;
  }

  renewTls(options: TlsListenerOptions): void {
    assert(this.#encryption !== undefined, "the listener does not use TLS");
    this.#encryption.renew(options);
  }

  /** Idempotent. The port is released at once; the server's callback would wait until all connections are closed. */
  async close(): Promise<void> {
    this.#server.close();
    await new Promise((resolve) => setImmediate(resolve));
  }
}
