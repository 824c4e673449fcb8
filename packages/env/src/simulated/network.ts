/** The network interface of one simulated host, for one run of its process. */
import type {
  ConnectDestination,
  Connection,
  ConnectionOwner,
  Listener,
  Network,
  TlsListenerOptions,
} from "../network.ts";
import { SimulatedConnection } from "./connection.ts";
import type { SimulatedInternet } from "./internet.ts";
import { networkError } from "./network-error.ts";
import { type BoundListener, type ConnectionAcceptor, isLoopback, type NetworkHost } from "./network-host.ts";
import type { HostProcess } from "./timeline.ts";

export class SimulatedNetwork implements Network {
  readonly #internet: SimulatedInternet;
  readonly #host: NetworkHost;
  readonly #process: HostProcess;

  constructor(internet: SimulatedInternet, host: NetworkHost) {
    this.#internet = internet;
    this.#host = host;
    this.#process = host.process;
  }

  async listen(
    address: { host: string; port: number; tls?: TlsListenerOptions | undefined },
    accept: ConnectionAcceptor,
  ): Promise<Listener> {
    if (address.tls !== undefined) throw noTls();
    const host = this.#host;
    if (!this.#process.alive) return never();
    if (!host.owns(address.host)) throw networkError("EADDRNOTAVAIL", "listen");
    const port = address.port === 0 ? host.freePort() : address.port;
    if (port === undefined || host.listeners.has(port)) throw networkError("EADDRINUSE", "listen");
    const listener: BoundListener = { host: address.host, port, accept };
    host.listeners.set(port, listener);
    return {
      host: address.host,
      port,
      renewTls() {
        throw noTls();
      },
      async close() {
        if (host.listeners.get(port) === listener) host.listeners.delete(port);
      },
    };
  }

  /** Also connects directly to a destination that has a URL. */
  connect(address: ConnectDestination, owner: ConnectionOwner): Connection {
    if (address.tls !== undefined) throw noTls();
    const from = this.#host;
    const to = this.#internet.find(address.host, from);
    const localAddress = isLoopback(address.host) ? "127.0.0.1" : from.address;
    const connection = new SimulatedConnection(
      this.#internet,
      { from, process: this.#process, to: to ?? from },
      {
        localAddress,
        localPort: from.freePort() ?? 0,
        remoteAddress: to === undefined || to === from ? address.host : to.address,
        remotePort: address.port,
      },
    );
    connection.own(owner);
    if (!this.#process.alive) connection.abandon("silence");
    else if (to === undefined) connection.fail("ENOTFOUND");
    else connection.requestOpen();
    return connection;
  }

  async addressOf(host: string): Promise<string> {
    if (isLoopback(host)) return "127.0.0.1";
    const address = this.#internet.find(host, this.#host)?.address;
    if (address === undefined) throw networkError("ENOTFOUND", "getaddrinfo");
    return address;
  }
}

function noTls(): Error {
  return new Error("TLS is not supported by the simulated network");
}

/** Calls by a process that has ended never settle. */
function never(): Promise<never> {
  return new Promise(() => {});
}
