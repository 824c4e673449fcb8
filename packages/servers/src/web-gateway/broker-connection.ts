/**
 * One browser client's connection to a broker. It passes all bytes on unchanged, in both directions, and reads from one
 * side only
 * as fast as the other side reads.
 *
 * Invariants: when one side closes, the other one is closed, too; `closed` is called once, also if connecting fails.
 */
import type { Connection, ConnectionOwner, Network, TlsOptions, World } from "@samsa/env";
import { ProtocolError } from "@samsa/protocol";
import type { WebSocket } from "ws";
import type { ClientAddressInjector } from "./client-address.ts";
import type { BrokerAddress } from "./known-brokers.ts";
import type { GatewayLimits } from "./limits.ts";

/** For the reads of all connections: the bytes are copied before the next read. */
const scratch = Buffer.allocUnsafeSlow(64 * 1024);

/** WebSocket's codes for the end of a connection. */
const endCode = { regular: 1000, unsupportedData: 1003, brokerFailed: 1014 } as const;

export class BrokerConnection implements ConnectionOwner {
  readonly #limits: GatewayLimits;
  readonly #connection: Connection;
  readonly #opened = Promise.withResolvers<void>();
  #client: WebSocket | undefined;
  #refused: (reason: Error) => void = () => {};
  /** Undefined once the browser client's first request was sent. */
  #introduction: ClientAddressInjector | undefined;
  #isHeld = false;

  private constructor(
    network: Pick<Network, "connect">,
    address: BrokerAddress & { readonly tls: TlsOptions | undefined },
    limits: GatewayLimits,
  ) {
    this.#limits = limits;
    this.#connection = network.connect(address, this);
  }

  /** Rejects with the platform's error. */
  static async open(
    { clock, network }: Pick<World, "clock"> & { readonly network: Pick<Network, "connect"> },
    address: BrokerAddress & { readonly tls: TlsOptions | undefined },
    limits: GatewayLimits,
  ): Promise<BrokerConnection> {
    const end = new BrokerConnection(network, address, limits);
    const late = () => end.#connection.destroy(new Error(`no connection within ${limits.connectMsMax} ms`));
    const timer = clock.setTimer(limits.connectMsMax, late, { background: true });
    await end.#opened.promise.finally(() => timer.cancel());
    return end;
  }

  /**
   * From now on the browser client and the broker talk to each other. `refused` is called if the browser client sends
   * invalid data.
   */
  join(
    socket: WebSocket,
    options: { readonly introduction: ClientAddressInjector | undefined; readonly refused: (reason: Error) => void },
  ): void {
    this.#client = socket;
    this.#introduction = options.introduction;
    this.#refused = options.refused;
    socket.binaryType = "fragments";
    socket.on("message", (parts: Buffer[], isBinary: boolean) => this.#pass(socket, parts, isBinary));
    socket.on("close", () => this.#connection.end());
  }

  opened(): void {
    this.#opened.resolve();
  }

  buffer(): Buffer {
    return scratch;
  }

  received(length: number): void {
    const socket = this.#client;
    if (socket === undefined) return;
    socket.send(Buffer.from(scratch.subarray(0, length)), this.#wasRead);
    if (socket.bufferedAmount <= this.#limits.unreadByClientBytesMax) return;
    this.#isHeld = true;
    this.#connection.pause();
  }

  drained(): void {
    if (this.#client?.isPaused === true) this.#client.resume();
  }

  closed(error: Error | undefined): void {
    this.#opened.reject(error ?? new Error("The broker closed the connection"));
    if (error === undefined) this.#client?.close(endCode.regular);
    else this.#client?.close(endCode.brokerFailed, "the connection to the broker has failed");
  }

  destroy(): void {
    this.#connection.destroy();
  }

  readonly #wasRead = (): void => {
    if (!this.#isHeld || (this.#client?.bufferedAmount ?? 0) > this.#limits.unreadByClientBytesMax / 2) return;
    this.#isHeld = false;
    this.#connection.resume();
  };

  #pass(socket: WebSocket, parts: readonly Buffer[], isBinary: boolean): void {
    const bytes = isBinary
      ? this.#introduced(socket, parts)
      : this.#refuse(socket, new Error("expected binary messages, not text"));
    if (bytes === undefined || bytes.length === 0) return;
    this.#connection.write(bytes);
    if (this.#connection.queuedBytes > this.#limits.unreadByBrokerBytesMax) socket.pause();
  }

  #introduced(socket: WebSocket, parts: readonly Buffer[]): readonly Buffer[] | undefined {
    if (this.#introduction === undefined) return parts;
    try {
      const bytes = this.#introduction.take(parts);
      if (bytes !== undefined) this.#introduction = undefined;
      return bytes;
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      return this.#refuse(socket, error);
    }
  }

  #refuse(socket: WebSocket, reason: Error): undefined {
    // What the browser client still sends is dropped.
    socket.removeAllListeners("message");
    socket.close(endCode.unsupportedData);
    this.#refused(reason);
  }
}
