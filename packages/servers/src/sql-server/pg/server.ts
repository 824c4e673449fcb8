/** The port with PostgreSQL's protocol in front of an engine: accepts connections, admits users, and cancels. */
import { randomInt } from "node:crypto";
import { addAbortListener, once } from "node:events";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { createSecureContext, type SecureContext } from "node:tls";
import type { ServerAudit } from "../../audit/server-audit.ts";
import { describeSqlChange } from "../../audit/sql-changes.ts";
import { isLoopback } from "../../http-security/open-listener.ts";
import type { ServerCertificate } from "../../http-security/server-certificate.ts";
import type { Authenticator } from "../users/login.ts";
import { Channel } from "./channel.ts";
import { Connection } from "./connection.ts";
import { defaultPgLimits, MemoryAccount, type PgLimits } from "./limits.ts";
import { PgError } from "./pg-error.ts";
import { PlanCache } from "./plan-cache.ts";
import type { PgEngine } from "./session.ts";
import { logIn, readStartup } from "./startup.ts";

export interface PgServerOptions {
  /** Not closed together with the server. */
  readonly engine: PgEngine;
  /** If undefined, all statements run as the server's own user, and only this machine can connect. */
  readonly authenticate?: Authenticator | undefined;
  readonly certificate?: ServerCertificate | undefined;
  readonly requiresTls?: boolean;
  readonly audit?: ServerAudit | undefined;
  readonly limits?: Partial<PgLimits>;
}

interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** The system then probes an idle connection, so that one of a dead machine does not keep its place. */
const keepAliveInitialDelay = 60_000;

export class PgServer {
  readonly #options: PgServerOptions;
  readonly #limits: PgLimits;
  readonly #server: Server;
  readonly #memory = { bytes: 0 };
  readonly #cachedPlans = { bytes: 0 };
  /** The oldest comes first. */
  readonly #logins = new Set<Channel>();
  /** By the process id that their clients know. */
  readonly #connections = new Map<number, { channel: Channel; connection: Connection; secret: number }>();
  #tls: SecureContext | undefined;

  constructor(options: PgServerOptions) {
    this.#options = options;
    this.#limits = { ...defaultPgLimits, ...options.limits };
    this.#server = createServer(
      { noDelay: true, keepAlive: true, keepAliveInitialDelay },
      (socket) => void this.#accept(socket),
    );
    // This also counts the sockets that are being closed.
    this.#server.maxConnections = 2 * (this.#limits.connectionsMax + this.#limits.loginsMax);
    // A failed accept, as without a free descriptor, concerns only that client.
    this.#server.on("error", () => {});
    const setSecureContext = (pems: ServerCertificate["options"]): void => {
      this.#tls = createSecureContext(pems);
    };
    if (options.certificate !== undefined) setSecureContext(options.certificate.options);
    options.certificate?.renewAt({ setSecureContext });
  }

  /** What counts against the limits. */
  get usage(): { readonly connections: number; readonly bytes: number } {
    return {
      connections: this.#connections.size + this.#logins.size,
      bytes: this.#memory.bytes + this.#cachedPlans.bytes,
    };
  }

  /** Resolves with the bound address. Rejects with the system's error. */
  async listen({ host: requested, port }: Endpoint): Promise<Endpoint> {
    const host = this.#options.authenticate !== undefined || isLoopback(requested) ? requested : "127.0.0.1";
    await once(this.#server.listen({ host, port }), "listening");
    return { host, port: (this.#server.address() as AddressInfo).port };
  }

  async close(): Promise<void> {
    const reason = new PgError("admin_shutdown", "The server is shutting down.");
    for (const channel of this.#logins) channel.close(reason);
    for (const { channel } of this.#connections.values()) channel.close(reason);
    await new Promise((resolve) => this.#server.close(resolve));
  }

  async #accept(socket: Socket): Promise<void> {
    const { loginsMax, loginMs } = this.#limits;
    const channel = new Channel(socket, this.#limits, new MemoryAccount(this.#limits, this.#memory));
    const [oldest] = this.#logins;
    if (this.#logins.size >= loginsMax)
      oldest?.close(new PgError("too_many_connections", `At most ${loginsMax} connections can log in at a time.`));
    this.#logins.add(channel);
    channel.closed.addEventListener("abort", () => this.#logins.delete(channel));
    using _ = setTimeout(() => {
      if (this.#logins.has(channel)) channel.close(new PgError("query_canceled", `The login has taken ${loginMs} ms.`));
    }, loginMs).unref();
    try {
      const startup = await readStartup(channel, this.#tls);
      if (startup.kind === "session") await this.#serve(channel, startup.parameters);
      else {
        const target = this.#connections.get(startup.processId);
        if (target?.secret === startup.secret) target.connection.cancel("user request");
      }
      channel.close();
    } catch (error) {
      channel.close(error);
    }
  }

  async #serve(channel: Channel, parameters: ReadonlyMap<string, string>): Promise<void> {
    const { engine, authenticate, requiresTls, audit } = this.#options;
    const { connectionsMax } = this.#limits;
    if (requiresTls && !channel.isEncrypted)
      throw new PgError(
        "invalid_authorization_specification",
        "This port requires TLS. Connect with sslmode=verify-full.",
      );
    using user = authenticate && (await logIn(channel, parameters.get("user") ?? "", authenticate));
    channel.closed.throwIfAborted();
    if (this.#connections.size >= connectionsMax)
      throw new PgError("too_many_connections", `The server allows at most ${connectionsMax} connections.`);
    const end = () =>
      channel.close(new PgError("invalid_authorization_specification", "The login is no longer valid."));
    using _ = user?.ended && addAbortListener(user.ended, end);
    const origin = {
      user: `User:${user?.userName ?? "ANONYMOUS"}`,
      address: channel.remoteAddress ?? "",
      forwardedFor: undefined,
    };
    const connection = new Connection(
      channel,
      user?.engine ?? engine,
      new PlanCache(this.#limits, this.#cachedPlans),
      (change) => audit?.({ ...describeSqlChange(change), ...origin }),
    );
    const key = this.#newKey();
    this.#logins.delete(channel);
    this.#connections.set(key.processId, { channel, connection, secret: key.secret });
    try {
      await connection.serve(parameters, key);
    } finally {
      this.#connections.delete(key.processId);
    }
  }

  /** Both numbers are random, since they are all that a request to cancel needs. */
  #newKey(): { readonly processId: number; readonly secret: number } {
    const processId = randomInt(1, 2 ** 31);
    return this.#connections.has(processId) ? this.#newKey() : { processId, secret: randomInt(2 ** 31) };
  }
}
