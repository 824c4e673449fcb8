/**
 * Connections that wait because `max.connections` is reached. Kafka leaves them in the socket's backlog, but Node has
 * already accepted them, so they wait here without being read until another connection is closed.
 *
 * Invariants: they are admitted in order of arrival; afterwards they belong to their new owner alone.
 */
import assert from "node:assert";
import type { Connection, ConnectionOwner } from "@samsa/env";

/** The default size of Kafka's backlog (`socket.listen.backlog.size`). */
export const connectionBacklogMax = 50;

export class ConnectionBacklog {
  readonly #waiting = new Set<WaitingConnection>();

  /** Returns undefined if too many connections are already waiting. */
  add(connection: Connection): ConnectionOwner | undefined {
    if (this.#waiting.size >= connectionBacklogMax) return undefined;
    const waiting = new WaitingConnection(connection, () => this.#waiting.delete(waiting));
    this.#waiting.add(waiting);
    return waiting;
  }

  /** Passes the longest waiting connection to the owner that `ownerOf` returns. Returns false if none is waiting. */
  letIn(ownerOf: (connection: Connection) => ConnectionOwner): boolean {
    const [first] = this.#waiting;
    if (first === undefined) return false;
    this.#waiting.delete(first);
    first.letIn(ownerOf);
    return true;
  }

  /** Closes all waiting connections at once. */
  close(): void {
    for (const { connection } of this.#waiting) connection.destroy();
    this.#waiting.clear();
  }
}

class WaitingConnection implements ConnectionOwner {
  readonly connection: Connection;
  readonly #onClosed: () => void;
  #owner: ConnectionOwner | undefined;
  /** False during a TLS handshake. */
  #isOpen = false;

  constructor(connection: Connection, gone: () => void) {
    this.connection = connection;
    this.#onClosed = gone;
    connection.pause();
  }

  letIn(ownerOf: (connection: Connection) => ConnectionOwner): void {
    // Resume first, because the new owner may pause it again. No data arrives before the end of this turn.
    this.connection.resume();
    this.#owner = ownerOf(this.connection);
    if (this.#isOpen) this.#owner.opened?.(this.connection);
  }

  opened(): void {
    this.#isOpen = true;
    this.#owner?.opened?.(this.connection);
  }

  buffer(): Buffer {
    assert(this.#owner !== undefined, "a waiting connection must not be read");
    return this.#owner.buffer();
  }

  received(length: number): void {
    this.#owner?.received(length);
  }

  drained(): void {
    this.#owner?.drained?.();
  }

  closed(error: Error | undefined): void {
    if (this.#owner === undefined) this.#onClosed();
    else this.#owner.closed(error);
  }
}
