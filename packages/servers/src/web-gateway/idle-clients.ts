/**
 * Disconnects browser clients that have vanished, such as those of a computer that sleeps: their connections end
 * without a word.
 */
import type { Socket } from "node:net";
import type { Clock, Timer } from "@samsa/env";
import type { WebSocket } from "ws";

const silentChecksMax = 2;

interface Seen {
  readonly socket: Socket;
  bytesRead: number;
  silentChecks: number;
}

export class IdleClientReaper {
  readonly #clock: Clock;
  readonly #silentMsMax: number;
  readonly #clients = new Map<WebSocket, Seen>();
  #timer: Timer | undefined;

  constructor(clock: Clock, silentMsMax: number) {
    this.#clock = clock;
    this.#silentMsMax = silentMsMax;
  }

  /** Until the browser client is disconnected. */
  watch(client: WebSocket, socket: Socket): void {
    this.#clients.set(client, { socket, bytesRead: 0, silentChecks: 0 });
    client.once("close", () => this.#clients.delete(client));
    this.#timer ??= this.#clock.setTimer(this.#silentMsMax, () => this.#look(), { background: true });
  }

  get all(): Iterable<WebSocket> {
    return this.#clients.keys();
  }

  #look(): void {
    this.#timer = undefined;
    for (const [socket, seen] of this.#clients) {
      const { bytesRead } = seen.socket;
      if (bytesRead !== seen.bytesRead) {
        seen.bytesRead = bytesRead;
        seen.silentChecks = 0;
      } else seen.silentChecks++;
      // All clients get a ping, so that a load balancer never sees two intervals without traffic.
      if (seen.silentChecks < silentChecksMax) socket.ping();
      else socket.terminate();
    }
    if (this.#clients.size > 0)
      this.#timer = this.#clock.setTimer(this.#silentMsMax, () => this.#look(), { background: true });
  }
}
