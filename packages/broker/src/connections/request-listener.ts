/**
 * One listener: its socket, its table of handlers, and the connections on it.
 *
 * Invariants: requests are kept waiting until `open`; after `drain` no request is begun, every one begun gets its
 * response and its connection closed.
 */
import type { BufferPool, TlsListenerOptions, World } from "@samsa/env";
import {
  ConnectionCounts,
  type ConnectionLimits,
  type ConnectionRateLimit,
  type FrameConnection,
  type FrameListener,
  openFrameListener,
} from "@samsa/transport";
import { ownNodePrincipal } from "../authorization/authorizer.ts";
import type {
  ConnectionLimitsConfig,
  CoreEntrance,
  ListenerConfig,
  NetworkConfig,
} from "../configuration/node-config.ts";
import type { LoginCounts } from "../logins/connection-login.ts";
import type { RequestCounters } from "../metrics/request-counters.ts";
import { entranceHost, guardWithSecret } from "../other-nodes/core-links.ts";
import { ConnectionRequestLoop } from "./connection-requests.ts";
import type { ListenerContext } from "./listener-context.ts";

export class RequestListener {
  readonly config: ListenerConfig;
  readonly #context: ListenerContext & { open: boolean };
  readonly #connections = new Set<ConnectionRequestLoop>();
  #frames: FrameListener | undefined;
  /** For the other brokers of the node. */
  #entrance: FrameListener | undefined;
  #drained: (() => void) | undefined;
  /** Since the start of the node. */
  connectionsMade = 0;
  readonly loginCounts: LoginCounts = { successful: 0, failed: 0 };

  constructor(config: ListenerConfig, context: Omit<ListenerContext, "open" | "loginCounts">) {
    this.config = config;
    this.#context = { ...context, loginCounts: this.loginCounts, open: false };
    context.faults?.onOutage.push((clientId) => {
      for (const connection of this.#connections) connection.destroyIfOfClient(clientId);
    });
  }

  /** `counts` are shared by all listeners of the same role. */
  async bind(
    world: World,
    options: {
      readonly pool: BufferPool;
      readonly network: NetworkConfig;
      readonly counts: ConnectionCounts;
      readonly isBetweenBrokers: boolean;
      readonly pace?: ConnectionRateLimit;
      readonly tls?: TlsListenerOptions | undefined;
    },
  ): Promise<void> {
    const { pool, network, counts, isBetweenBrokers, pace, tls } = options;
    this.#frames = await openFrameListener(
      world,
      {
        host: this.config.host,
        port: this.config.port,
        pool,
        frameBytesMax: network.requestBytesMax,
        idleMsMax: network.connectionsIdleMsMax,
        limits: connectionLimits(network, Number.POSITIVE_INFINITY),
        counts,
        isBetweenBrokers,
        pace,
        tls,
      },
      (connection) => this.#accept(this.#context, connection),
    );
  }

  /** Also serves the other brokers of the node, without TLS, logins, quotas and limits on connections. */
  async bindEntrance(
    unguarded: World,
    { pool, network }: { readonly pool: BufferPool; readonly network: NetworkConfig },
  ): Promise<Omit<CoreEntrance, "replaces">> {
    const { world, secret } = guardWithSecret(unguarded);
    // The prototype tells whether the listener is open or suspended.
    const context: ListenerContext = Object.assign(Object.create(this.#context), {
      identify: () => ownNodePrincipal,
      logins: undefined,
      loginCounts: { successful: 0, failed: 0 },
      quotas: undefined,
    } satisfies Partial<ListenerContext>);
    const unlimited = Number.POSITIVE_INFINITY;
    const limits = { connectionsMax: unlimited, connectionsPerIpMax: unlimited, connectionsPerIpOverrides: new Map() };
    this.#entrance = await openFrameListener(
      world,
      {
        host: entranceHost,
        port: 0,
        pool,
        frameBytesMax: network.requestBytesMax,
        idleMsMax: unlimited,
        limits: connectionLimits(limits, unlimited),
        counts: new ConnectionCounts(),
        isBetweenBrokers: true,
      },
      (connection) => this.#accept(context, connection),
    );
    return { port: this.#entrance.port, secret };
  }

  #accept(context: ListenerContext, connection: FrameConnection): ConnectionRequestLoop {
    const requests = new ConnectionRequestLoop(context, connection, () => this.#forget(requests));
    this.#connections.add(requests);
    this.connectionsMade++;
    return requests;
  }

  /** `listenerConnectionsMax`: `listener.name.<listener>.max.connections`. */
  setLimits(limits: ConnectionLimitsConfig, listenerConnectionsMax: number): void {
    this.#frames?.setLimits(connectionLimits(limits, listenerConnectionsMax));
  }

  renewTls(options: TlsListenerOptions): void {
    this.#frames?.renewTls(options);
  }

  closeStalled(stalledMs: number, bytes: number): number {
    return this.#frames?.closeStalled(stalledMs, bytes) ?? 0;
  }

  get port(): number {
    return this.#frames?.port ?? this.config.port;
  }

  /** Shared by all listeners of the node. */
  get counters(): RequestCounters {
    return this.#context.counters;
  }

  get connectionCount(): number {
    return this.#connections.size;
  }

  /** The number of connections by client software name and version. */
  clientSoftware(): Map<string, { readonly name: string; readonly version: string; count: number }> {
    const software = new Map<string, { name: string; version: string; count: number }>();
    for (const { client } of this.#connections) {
      const key = `${client.name} ${client.version}`;
      const same = software.get(key) ?? { ...client, count: 0 };
      same.count++;
      software.set(key, same);
    }
    return software;
  }

  /** From now on requests are handled. */
  open(): void {
    this.#context.open = true;
    for (const connection of this.#connections) connection.beginRequests();
  }

  /** A suspended listener closes its connections, so that clients turn to other brokers. */
  setSuspended(isSuspended: boolean): void {
    this.#context.isSuspended = isSuspended;
    if (isSuspended) this.destroy();
  }

  /** Stops accepting; resolves when every request in progress has its response and every connection closed. */
  async drain(): Promise<void> {
    const closed = Promise.all([this.#frames?.close(), this.#entrance?.close()]);
    const empty = new Promise<void>((resolve) => {
      this.#drained = resolve;
    });
    for (const connection of [...this.#connections]) connection.stop();
    if (this.#connections.size > 0) await empty;
    await closed;
  }

  /** Closes the remaining connections at once. */
  destroy(): void {
    this.#frames?.destroyConnections();
    this.#entrance?.destroyConnections();
  }

  /** Stops accepting and closes every connection at once. */
  async close(): Promise<void> {
    this.destroy();
    await Promise.all([this.#frames?.close(), this.#entrance?.close()]);
    this.destroy();
  }

  #forget(connection: ConnectionRequestLoop): void {
    this.#connections.delete(connection);
    if (this.#connections.size === 0) this.#drained?.();
  }
}

function connectionLimits(config: ConnectionLimitsConfig, listenerConnectionsMax: number): ConnectionLimits {
  return {
    connectionsMax: config.connectionsMax,
    listenerConnectionsMax,
    connectionsPerAddressMax: config.connectionsPerIpMax,
    connectionsPerAddressOverrides: config.connectionsPerIpOverrides,
  };
}
