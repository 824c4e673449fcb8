/**
 * The way into a Kafka cluster for browser clients, which can open nothing but WebSockets: `/kafka` leads to any
 * broker, and
 * `/kafka/3` to broker 3. Each WebSocket is one connection of Kafka's protocol, and the broker decides what it may do.
 */
import { createServer, type IncomingMessage, type RequestListener, type Server, STATUS_CODES } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import { type NodeCredential, signForwardedFor, usernameBeforeLogin } from "@samsa/client/connections";
import { clientAddressOf } from "@samsa/console/client-address";
import { findDisallowedHost } from "@samsa/console/foreign-host";
import { keepHttpConnectionsAlive, messageOf, type Network, type TlsOptions, type World } from "@samsa/env";
import { WebSocketServer } from "ws";
import { isOriginAllowed } from "../http-security/allowed-origins.ts";
import { createHttpsServer } from "../http-security/https-server.ts";
import type { ServerCertificate } from "../http-security/server-certificate.ts";
import { BrokerConnection } from "./broker-connection.ts";
import { ClientAddressInjector } from "./client-address.ts";
import { IdleClientReaper } from "./idle-clients.ts";
import type { KnownBrokers } from "./known-brokers.ts";
import { defaultGatewayLimits, type GatewayLimits } from "./limits.ts";
import { type RefusalReason, RefusedConnectionLog } from "./refusals.ts";
import { throttleHandshakes } from "./throttle-handshakes.ts";

/** A request with one of these headers has passed a proxy. */
const proxyHeaders = ["forwarded", "x-forwarded-for", "x-forwarded-host", "x-forwarded-proto", "x-real-ip", "via"];

export interface GatewayOptions {
  readonly world: Pick<World, "clock" | "logger"> & { readonly network: Pick<Network, "connect"> };
  readonly brokers: KnownBrokers;
  /** For the connections to the brokers; undefined if the listener has no TLS. */
  readonly tls?: (() => TlsOptions) | undefined;
  /** If set, browser clients connect with `wss://`. */
  readonly certificate?: ServerCertificate | undefined;
  /** From `parseAllowedOrigins`. */
  readonly origins: readonly string[];
  /** Further host names; undefined for all. The origin check alone prevents DNS rebinding. */
  readonly hosts?: readonly string[] | undefined;
  readonly requiresLogin: boolean;
  /**
   * A proxy in front reports the addresses of browser clients. Without logins, browser clients are only served behind
   * one if this is set.
   */
  readonly isBehindProxy: boolean;
  /** Lets the brokers trust the addresses of browser clients; undefined if the gateway has no node. */
  readonly voucher?: NodeCredential | undefined;
  readonly limits?: Partial<GatewayLimits>;
}

/** What was refused, and how often since the start, with the number of open connections. */
export interface GatewayStats {
  readonly connections: number;
  readonly connectionsTotal: number;
  readonly refused: Readonly<Record<RefusalReason, number>>;
}

interface Refusal {
  readonly status: number;
  readonly reason: RefusalReason;
  /** Names the cause, and the setting if there is one. */
  readonly line: string;
}

const pathForm = /^\/kafka(?:\/(?<id>\d{1,10}))?\/?(?:\?|$)/;
/** Browser clients that come back together wait here until they are accepted. */
const backlog = 4096;
/** Connections that are no WebSocket yet, or only request `/healthz`. */
const otherConnectionsMax = 1000;
const headersMsMax = 30_000;
/** How long browser clients have to confirm the end of a connection. */
const closeMsMax = 3000;
const goingAway = 1001;

export class WebGateway implements AsyncDisposable {
  readonly #options: GatewayOptions;
  readonly #limits: GatewayLimits;
  readonly #refusals: RefusedConnectionLog;
  readonly #clients: IdleClientReaper;
  readonly #sockets: WebSocketServer;
  readonly #server: Server;
  /** Includes those that are still connecting to a broker. */
  #connections = 0;
  #connectionsTotal = 0;

  constructor(options: GatewayOptions) {
    const { world, certificate } = options;
    this.#options = options;
    this.#limits = { ...defaultGatewayLimits, ...options.limits };
    this.#refusals = new RefusedConnectionLog(world);
    this.#clients = new IdleClientReaper(world.clock, this.#limits.silentMsMax);
    const sockets = {
      noServer: true,
      clientTracking: false,
      // Compression costs 270 KB for each browser client.
      perMessageDeflate: false,
      skipUTF8Validation: true,
      maxPayload: this.#limits.messageBytesMax,
      closeTimeout: closeMsMax,
    };
    this.#sockets = new WebSocketServer(sockets);
    this.#server = certificate === undefined ? createServer(response) : createHttpsServer(certificate, response);
    if (certificate !== undefined) throttleHandshakes(this.#server);
    keepHttpConnectionsAlive(this.#server);
    this.#server.headersTimeout = headersMsMax;
    this.#server.maxConnections = this.#limits.connectionsMax + otherConnectionsMax;
    this.#server.on("drop", () => this.#refusals.add("limit", this.#fullness));
    // After the start errors concern single connections, mostly because there are too many open files.
    this.#server.on("error", (error) => {
      if (this.#server.listening)
        this.#refusals.add("limit", `A browser client could not be accepted: ${error.message}`);
    });
    this.#server.on("upgrade", (request, socket, head) => void this.#take(request, socket as Socket, head));
  }

  /** Resolves with the port. Rejects with the platform's error. */
  listen({ host, port }: { readonly host: string; readonly port: number }): Promise<number> {
    const server = this.#server;
    return new Promise((resolve, reject) => {
      server.once("error", reject);
      server.listen({ port, backlog, ...(host === "" ? {} : { host }) }, () =>
        resolve((server.address() as AddressInfo).port),
      );
    });
  }

  get stats(): GatewayStats {
    return {
      connections: this.#connections,
      connectionsTotal: this.#connectionsTotal,
      refused: { ...this.#refusals.counts },
    };
  }

  /** Disconnects all browser clients. */
  async close(): Promise<void> {
    this.#sockets.close();
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    for (const browser of this.#clients.all) browser.close(goingAway);
    this.#server.closeIdleConnections();
    const timer = this.#options.world.clock.setTimer(closeMsMax, () => this.#server.closeAllConnections());
    await closed;
    timer.cancel();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #take(request: IncomingMessage, socket: Socket, head: Buffer): Promise<void> {
    const fail = (): void => void socket.destroy();
    socket.on("error", fail);
    const refusal = this.#refusalOf(request);
    if (refusal !== undefined) return this.#refuse(socket, refusal);
    this.#connections++;
    this.#connectionsTotal++;
    socket.once("close", () => this.#connections--);
    const broker = await this.#connect(idIn(request));
    if ("reason" in broker) return this.#refuse(socket, broker);
    const introduction = this.#introductionOf(request);
    let isJoined = false;
    this.#sockets.handleUpgrade(request, socket, head, (browser) => {
      isJoined = true;
      socket.off("error", fail);
      const refused = (reason: Error): void => this.#refusals.add("message", this.#errorMessage(reason));
      browser.on("error", refused);
      this.#clients.watch(browser, socket);
      broker.join(browser, { introduction, refused });
    });
    if (!isJoined) broker.destroy();
  }

  #refusalOf({ url = "", headers }: IncomingMessage): Refusal | undefined {
    const { origins, hosts, requiresLogin, isBehindProxy } = this.#options;
    const { origin } = headers;
    if (!pathForm.test(url)) {
      const line = `A browser client requested ${shown(url)}, but the valid paths are /kafka and /kafka/ID`;
      return { status: 404, reason: "address", line };
    }
    const host = findDisallowedHost(headers, hosts);
    if (host !== undefined) {
      const line = `A request for the host ${shown(host)} was refused: samsa.web.hosts does not name it`;
      return { status: 403, reason: "origin", line };
    }
    if (!isOriginAllowed(origins, origin)) {
      const line = `A browser client from ${shown(origin)} was refused: samsa.web.origins (--origins) does not name it`;
      return { status: 403, reason: "origin", line };
    }
    const isServed = requiresLogin || isBehindProxy;
    if (!isServed && proxyHeaders.some((name) => headers[name] !== undefined)) {
      const line =
        "A browser client from another machine was refused, because the cluster requires no login: samsa.web.behind.proxy=true (samsa gateway --behind-proxy) lets a proxy forward clients";
      return { status: 403, reason: "origin", line };
    }
    if (this.#connections < this.#limits.connectionsMax) return undefined;
    return { status: 503, reason: "limit", line: this.#fullness };
  }

  #introductionOf(request: IncomingMessage): ClientAddressInjector | undefined {
    const { voucher, isBehindProxy } = this.#options;
    if (voucher === undefined) return undefined;
    const address = clientAddressOf(request, isBehindProxy);
    return new ClientAddressInjector(signForwardedFor(voucher, { username: usernameBeforeLogin, address }));
  }

  async #connect(id: number | undefined): Promise<BrokerConnection | Refusal> {
    const { world, brokers, tls } = this.#options;
    let failure = "the cluster does not respond";
    const addresses = await brokers.addressesOf(id);
    if (addresses.length === 0 && brokers.ids.length > 0) {
      const line = `A browser client requested broker ${id}, which is not among the running brokers of the cluster: ${brokers.ids.join(", ")}`;
      return { status: 404, reason: "address", line };
    }
    for (const { host, port } of addresses) {
      try {
        return await BrokerConnection.open(world, { host, port, tls: tls?.() }, this.#limits);
      } catch (error) {
        failure = `${host}:${port}: ${messageOf(error)}`;
        brokers.doubt();
      }
    }
    return { status: 502, reason: "broker", line: `Browser clients cannot reach a broker: ${failure}` };
  }

  #refuse(socket: Socket, { status, reason, line }: Refusal): void {
    this.#refusals.add(reason, line);
    const body = `${line}\n`;
    socket.end(
      `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nconnection: close\r\ncontent-type: text/plain; charset=utf-8\r\ncontent-length: ${Buffer.byteLength(body)}\r\n\r\n${body}`,
      () => socket.destroy(),
    );
  }

  get #fullness(): string {
    const { connectionsMax } = this.#limits;
    return `Browser clients are refused, because ${connectionsMax} connections are open: samsa.web.max.connections (samsa gateway --max-connections) allows more`;
  }

  #errorMessage(error: Error): string {
    const isLarge = "code" in error && error.code === "WS_ERR_UNSUPPORTED_MESSAGE_LENGTH";
    return isLarge
      ? `A browser client was disconnected, because it sent a message of more than ${this.#limits.messageBytesMax} bytes: samsa.web.max.message.bytes (samsa gateway --max-message-bytes) allows larger ones`
      : `A browser client was disconnected, because it sent an invalid message: ${error.message}`;
  }
}

function idIn({ url = "" }: IncomingMessage): number | undefined {
  const id = pathForm.exec(url)?.groups?.id;
  return id === undefined ? undefined : Number(id);
}

const shownMax = 200;

/** The text is the sender's, so it is quoted and short. */
function shown(text = ""): string {
  return JSON.stringify(text.slice(0, shownMax));
}

const response: RequestListener = ({ url = "" }, response) => {
  const isHealth = url === "/healthz";
  const text = isHealth ? "ok" : "This port is for the WebSockets of web pages that use the Kafka client, at /kafka.";
  response.writeHead(isHealth ? 200 : 426, {
    "content-type": "text/plain; charset=utf-8",
    "x-content-type-options": "nosniff",
    ...(isHealth ? {} : { upgrade: "websocket" }),
  });
  response.end(`${text}\n`);
};
