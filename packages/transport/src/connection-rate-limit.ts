/**
 * Limits the rate of new connections to a listener. The listener's owner counts them (`ConnectionRateLimit`); here,
 * connections above the rate wait, or are kept for a while and then closed.
 *
 * Kafka's acceptor sleeps before it admits a connection; here the next one waits instead.
 */
import type { Clock, Connection, ConnectionOwner, Timer } from "@samsa/env";

export interface ConnectionRateLimit {
  /** Counts an admitted connection. Returns how long (ms) no other may be admitted. */
  letIn(): number;
  /** Returns how long a connection from this address must be kept before it is closed; 0 if it is admitted. */
  refusedMs(remoteAddress: string): number;
}

/** Blocks new connections of one listener for a while after too many have arrived. */
export class ConnectionRateThrottle {
  readonly #clock: Clock;
  readonly #pace: ConnectionRateLimit | undefined;
  readonly #opened: () => void;
  #timer: Timer | undefined;

  constructor(clock: Clock, pace: ConnectionRateLimit | undefined, opened: () => void) {
    this.#clock = clock;
    this.#pace = pace;
    this.#opened = opened;
  }

  get isShut(): boolean {
    return this.#timer !== undefined;
  }

  letIn(): void {
    const shutMs = this.#pace?.letIn() ?? 0;
    if (shutMs <= 0) return;
    this.#timer?.cancel();
    this.#timer = this.#clock.setTimer(shutMs, () => {
      this.#timer = undefined;
      this.#opened();
    });
  }

  close(): void {
    this.#timer?.cancel();
  }
}

/** The most connections per listener that are kept before they are closed; further ones are closed at once. */
const keptConnectionsMax = 1000;

/**
 * Connections from addresses that have opened too many. They are not closed at once, because the clients would
 * reconnect immediately.
 */
export class ThrottledConnectionCloser {
  readonly #clock: Clock;
  readonly #kept = new Set<Connection>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Closes the connection after `keptMs` without reading from it. */
  keep(connection: Connection, keptMs: number): ConnectionOwner {
    const isKept = this.#kept.size < keptConnectionsMax;
    if (isKept) this.#kept.add(connection);
    connection.pause();
    const timer = this.#clock.setTimer(isKept ? keptMs : 0, () => connection.destroy(), { background: true });
    return {
      buffer: () => Buffer.allocUnsafeSlow(1024),
      received() {},
      closed: () => {
        timer.cancel();
        this.#kept.delete(connection);
      },
    };
  }

  close(): void {
    for (const connection of this.#kept) connection.destroy();
  }
}
