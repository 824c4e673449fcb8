/**
 * The server's end: accepts connections, splits the incoming bytes into frames, and writes the responses.
 *
 * Invariants: a handler receives frames in the order they were sent, and `closed` exactly once and last; a connection
 * that sends an invalid frame is closed with one log line; all connection counts return to zero when all connections
 * are closed.
 *
 * After `pause()`, the frames from the current read are still delivered; the size of the read scratch limits how many.
 */
import type {
  BufferOrFileRange,
  BufferPool,
  Connection,
  ConnectionOwner,
  Logger,
  SharedBuffer,
  TlsListenerOptions,
  World,
} from "@samsa/env";
import { type ConnectionCounts, ConnectionLimiter, type ConnectionLimits } from "./connection-admission.ts";
import {
  type ConnectionRateLimit,
  ConnectionRateThrottle,
  ThrottledConnectionCloser,
} from "./connection-rate-limit.ts";
import {
  createSharedReadBuffer,
  type FrameLimits,
  FrameReader,
  type FrameReceiver,
  type SharedReadBuffer,
} from "./frame-reader.ts";
import { FrameWriter } from "./frame-writer.ts";
import { IdleConnectionCloser } from "./idle-connections.ts";
import { ConnectionBacklog } from "./waiting-connections.ts";

export interface FrameListenerOptions {
  readonly host: string;
  /** 0 selects a free port. */
  readonly port: number;
  readonly pool: BufferPool;
  readonly frameBytesMax: number;
  /** Connections are closed after this idle time; Infinity disables it. */
  readonly idleMsMax: number;
  readonly limits: ConnectionLimits;
  /** Shared by the listeners to which `limits.connectionsMax` and the limits per address apply. */
  readonly counts: ConnectionCounts;
  /** `inter.broker.listener.name` */
  readonly isBetweenBrokers: boolean;
  /** Undefined if the rate of new connections is not limited. */
  readonly pace?: ConnectionRateLimit | undefined;
  /** Undefined if the listener has no TLS. */
  readonly tls?: TlsListenerOptions | undefined;
}

/** Handles the frames of one connection. */
export interface FrameHandler {
  /** A whole request without its length. The handler owns one reference to the buffer. */
  frame(frame: SharedBuffer): void;
  /** Everything sent has been accepted by the kernel. */
  drained(): void;
  /**
   * The socket has closed: no more frames arrive, and none can be sent. The connection counts toward the limits until
   * the handler calls `end`, so it can still handle the frames that it has. Without this method it is closed at once.
   */
  disconnected?(): void;
  closed(): void;
  /**
   * A large frame, which gets its memory in steps, is about to need `heldBytes`; `head` contains its first bytes.
   * Returns a reason to close the connection, or undefined. There is no call when the frame is complete or aborted;
   * then `frame` or `closed` is called.
   */
  growing(head: Buffer, frameBytes: number, heldBytes: number): string | undefined;
  /** Whether the client is waiting for something, so that the connection is not idle. */
  readonly busy: boolean;
}

export interface FrameConnection {
  readonly id: number;
  readonly remoteAddress: string;
  readonly remotePort: number;
  /** The client's trusted certificate, in DER. Available from the first frame on. */
  readonly peerCertificate?: Buffer | undefined;
  /** Whether `send` accepts file ranges. */
  readonly sendsRanges?: boolean;
  /** Bytes passed to `send` that the kernel has not accepted yet. */
  readonly unsentBytes: number;
  /**
   * `Clock.monotonicMs` of the last bytes received or response sent. Within a call to the handler, this is almost the
   * current time.
   */
  readonly lastActiveMs: number;
  /**
   * Queues one frame, including its length. `sent` is called exactly once, synchronously if the connection is closed.
   */
  send(parts: readonly BufferOrFileRange[], sent?: (error: Error | undefined) => void): void;
  /** Sends queued frames at once, instead of together at the end of the turn. */
  flush(): void;
  pause(): void;
  resume(): void;
  /** Sets the limits for frames that start from now on; undefined restores the listener's own. */
  limitFrames(limits: FrameLimits | undefined): void;
  /** Closes the connection after everything is sent. Idempotent. */
  end(): void;
  /** Closes the connection at once and logs the reason. */
  refuse(reason: string): void;
  /** Closes the connection at once. */
  destroy(): void;
}

export interface FrameListener {
  readonly host: string;
  readonly port: number;
  readonly connectionCount: number;
  /** Existing connections are closed only if they exceed `connectionsMax`. */
  setLimits(limits: ConnectionLimits): void;
  /** Changes the TLS settings for new connections; see `Listener`. */
  renewTls(options: TlsListenerOptions): void;
  /** Stops accepting connections; open ones stay open. */
  close(): Promise<void>;
  /**
   * Closes connections whose clients have read nothing of their responses for `stalledMs`, the longest first, until
   * `bytes` are freed. Returns how many were.
   */
  closeStalled(stalledMs: number, bytes: number): number;
  /** Closes every open connection at once. */
  destroyConnections(): void;
}

export async function openFrameListener(
  world: World,
  options: FrameListenerOptions,
  accept: (connection: FrameConnection) => FrameHandler,
): Promise<FrameListener> {
  const connections = new Set<ServerConnection>();
  const waiting = new ConnectionBacklog();
  const kept = new ThrottledConnectionCloser(world.clock);
  const admitWaiting = () => {
    while (fullness() === undefined && waiting.letIn(ownerOf));
  };
  const throttle = new ConnectionRateThrottle(world.clock, options.pace, admitWaiting);
  const fullness = () =>
    throttle.isShut ? "the rate of new connections exceeds max.connection.creation.rate" : shared.admission.fullness;
  const ownerOf = (connection: Connection): ConnectionOwner => {
    const keptMs = options.pace?.refusedMs(connection.remoteAddress) ?? 0;
    if (keptMs > 0) return kept.keep(connection, keptMs);
    const refusal = shared.admission.admit(connection.remoteAddress);
    if (refusal !== undefined) return new RefusedConnection(world.logger, connection, refusal);
    throttle.letIn();
    return new ServerConnection(shared, connection, accept);
  };
  const shared: Shared = {
    world,
    logger: world.logger,
    options,
    scratch: createSharedReadBuffer(),
    admission: new ConnectionLimiter(options.counts, options.limits, {
      isBetweenBrokers: options.isBetweenBrokers,
      closeIdlest: () => closeIdlest(world, connections),
      admitWaiting,
    }),
    idle: new IdleConnectionCloser(world.clock, options.idleMsMax),
    connections,
  };
  const listener = await world.network.listen(options, (connection) => {
    const reason = fullness();
    if (reason === undefined) return ownerOf(connection);
    const waits = waiting.add(connection);
    if (waits === undefined) return new RefusedConnection(world.logger, connection, reason);
    world.logger.warn(`A connection from ${connection.remoteAddress} must wait to be accepted: ${reason}`);
    return waits;
  });
  return {
    host: listener.host,
    port: listener.port,
    get connectionCount() {
      return shared.connections.size;
    },
    setLimits(limits) {
      shared.admission.setLimits(limits);
    },
    renewTls: (options) => listener.renewTls(options),
    close() {
      shared.idle.stop();
      throttle.close();
      kept.close();
      waiting.close();
      return listener.close();
    },
    closeStalled: (stalledMs, bytes) => closeStalled(shared, stalledMs, bytes),
    destroyConnections() {
      for (const connection of [...shared.connections]) connection.destroy();
    },
  };
}

interface Shared {
  readonly world: World;
  readonly logger: Logger;
  readonly options: FrameListenerOptions;
  readonly scratch: SharedReadBuffer;
  readonly admission: ConnectionLimiter;
  readonly idle: IdleConnectionCloser;
  readonly connections: Set<ServerConnection>;
}

function closeStalled({ world, connections }: Shared, stalledMs: number, bytes: number): number {
  const nowMs = world.clock.monotonicMs();
  const stalled = [...connections]
    .filter((connection) => connection.unsentBytes > 0)
    .map((connection) => ({ connection, sinceMs: connection.stalledSinceMs(nowMs) }))
    .filter(({ sinceMs }) => nowMs - sinceMs >= stalledMs)
    .sort((a, b) => a.sinceMs - b.sinceMs);
  let closedBytes = 0;
  for (const { connection, sinceMs } of stalled) {
    if (closedBytes >= bytes) break;
    const { unsentBytes } = connection;
    closedBytes += unsentBytes;
    connection.refuse(`${unsentBytes} bytes of responses that it has not read for ${Math.round(nowMs - sinceMs)} ms`);
  }
  return closedBytes;
}

/** Returns false if there is no connection. */
function closeIdlest({ clock }: World, connections: ReadonlySet<ServerConnection>): boolean {
  const nowMs = clock.monotonicMs();
  let idlest: ServerConnection | undefined;
  let idlestSinceMs = Number.POSITIVE_INFINITY;
  for (const connection of connections) {
    const sinceMs = connection.idleSinceMs(nowMs);
    if (sinceMs >= idlestSinceMs) continue;
    idlest = connection;
    idlestSinceMs = sinceMs;
  }
  idlest?.refuse("max.connections: it was idle for the longest time");
  return idlest !== undefined;
}

class ServerConnection implements ConnectionOwner, FrameReceiver, FrameConnection {
  readonly #shared: Shared;
  readonly #connection: Connection;
  readonly #reader: FrameReader;
  readonly #writer: FrameWriter;
  readonly #handler: FrameHandler;
  #state: "open" | "disconnected" | "closed" = "open";
  /**
   * `Clock.monotonicMs` of the last bytes received or response sent. Initialized with a number, so that V8 updates it
   * in place instead of allocating one each time.
   */
  lastActiveMs = 0;
  /** When the client was last seen to have read some of the sent bytes, and how many it had read by then. */
  #lastTakenMs = 0;
  #takenBytes = 0;

  constructor(shared: Shared, connection: Connection, accept: (connection: FrameConnection) => FrameHandler) {
    this.#shared = shared;
    this.#connection = connection;
    const { pool, frameBytesMax } = shared.options;
    this.#reader = new FrameReader({ pool, frameBytesMax, scratch: shared.scratch }, this);
    this.#writer = new FrameWriter(connection, shared.world.clock);
    this.lastActiveMs = shared.world.clock.monotonicMs();
    shared.connections.add(this);
    this.#handler = accept(this);
    shared.idle.add(this);
  }

  get id(): number {
    return this.#connection.id;
  }

  get remoteAddress(): string {
    return this.#connection.remoteAddress;
  }

  get remotePort(): number {
    return this.#connection.remotePort;
  }

  get peerCertificate(): Buffer | undefined {
    return this.#connection.peerCertificate;
  }

  get sendsRanges(): boolean {
    return this.#connection.sendsRanges === true;
  }

  get unsentBytes(): number {
    return this.#writer.unsentBytes;
  }

  /** Unread responses do not count as activity: a client that only sends, or that only waits for others, is idle. */
  idleSinceMs(nowMs: number): number {
    if (this.#writer.unsentBytes > 0) return this.stalledSinceMs(nowMs);
    return this.#handler.busy ? nowMs : this.lastActiveMs;
  }

  /** While responses are unsent: the time since when the client has read nothing, as observed by these calls. */
  stalledSinceMs(nowMs: number): number {
    const { sentBytes } = this.#connection;
    if (sentBytes !== this.#takenBytes) {
      this.#takenBytes = sentBytes;
      this.#lastTakenMs = nowMs;
    }
    return this.#lastTakenMs;
  }

  buffer(): Buffer {
    return this.#reader.buffer();
  }

  received(length: number): void {
    this.lastActiveMs = this.#shared.world.clock.monotonicMs();
    this.#reader.received(length);
  }

  drained(): void {
    if (this.#state === "open") this.#handler.drained();
  }

  closed(error: Error | undefined): void {
    if (this.#state !== "open") return;
    this.#state = "disconnected";
    this.#reader.stop();
    this.#writer.end(error);
    if (this.#state !== "disconnected") return;
    if (this.#handler.disconnected === undefined) this.#finish();
    else this.#handler.disconnected();
  }

  frame(frame: SharedBuffer): void {
    if (this.#state !== "open") frame.release();
    else this.#handler.frame(frame);
  }

  growing(head: Buffer, frameBytes: number, heldBytes: number): string | undefined {
    return this.#handler.growing(head, frameBytes, heldBytes);
  }

  refused(reason: string): void {
    this.refuse(reason);
  }

  send(parts: readonly BufferOrFileRange[], sent?: (error: Error | undefined) => void): void {
    this.lastActiveMs = this.#shared.world.clock.monotonicMs();
    if (this.#writer.unsentBytes === 0) this.#lastTakenMs = this.lastActiveMs;
    this.#writer.send(parts, sent);
  }

  flush(): void {
    this.#writer.flush();
  }

  pause(): void {
    this.#connection.pause();
  }

  resume(): void {
    if (this.#state === "open") this.#connection.resume();
  }

  limitFrames(limits: FrameLimits | undefined): void {
    this.#reader.limit(limits);
  }

  end(): void {
    if (this.#state === "disconnected") this.#finish();
    if (this.#state === "closed") return;
    this.#reader.ignore();
    this.#writer.flush();
    this.#connection.end();
  }

  refuse(reason: string): void {
    if (this.#state === "closed") return;
    const { remoteAddress, remotePort } = this.#connection;
    this.#shared.logger.warn(`Closed connection from ${remoteAddress}:${remotePort} because of ${reason}`);
    this.destroy();
  }

  destroy(): void {
    if (this.#state === "closed") return;
    this.#finish();
    this.#connection.destroy();
  }

  /** Called when the connection has been idle for too long. */
  expire(): void {
    this.#shared.logger.debug(
      `Closed idle connection from ${this.#connection.remoteAddress}:${this.#connection.remotePort}`,
    );
    this.destroy();
  }

  #finish(): void {
    this.#state = "closed";
    this.#reader.stop();
    this.#writer.end(undefined);
    this.#shared.connections.delete(this);
    this.#shared.idle.remove(this);
    this.#shared.admission.leave(this.#connection.remoteAddress);
    this.#handler.closed();
  }
}

/** Discards the data of a connection that is closed because of a limit. */
class RefusedConnection implements ConnectionOwner {
  readonly #swallowed = Buffer.allocUnsafeSlow(1024);
  readonly #connection: Connection;

  constructor(logger: Logger, connection: Connection, reason: string) {
    this.#connection = connection;
    logger.warn(`Closed connection from ${connection.remoteAddress}: ${reason}`);
  }

  opened(): void {
    this.#connection.destroy();
  }

  buffer(): Buffer {
    return this.#swallowed;
  }

  received(): void {}

  closed(): void {}
}
