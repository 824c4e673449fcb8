/** Disconnects pages that have vanished, such as those of a computer that sleeps: their connections end without a word. */
import type { Socket } from "node:net";
import type { Clock, Timer } from "@samsa/env";
import type { WebSocket } from "ws";

interface Seen {
  readonly socket: Socket;
  bytesRead: number;
  isPinged: boolean;
}

export class SilentPages {
  readonly #clock: Clock;
  readonly #silentMsMax: number;
  readonly #pages = new Map<WebSocket, Seen>();
  #timer: Timer | undefined;

  constructor(clock: Clock, silentMsMax: number) {
    this.#clock = clock;
    this.#silentMsMax = silentMsMax;
  }

  /** Until the page is disconnected. */
  watch(page: WebSocket, socket: Socket): void {
    this.#pages.set(page, { socket, bytesRead: 0, isPinged: false });
    page.once("close", () => this.#pages.delete(page));
    this.#timer ??= this.#clock.setTimer(this.#silentMsMax, () => this.#look(), { background: true });
  }

  get all(): Iterable<WebSocket> {
    return this.#pages.keys();
  }

  #look(): void {
    this.#timer = undefined;
    for (const [page, seen] of this.#pages) {
      const { bytesRead } = seen.socket;
      if (bytesRead !== seen.bytesRead) {
        seen.bytesRead = bytesRead;
        seen.isPinged = false;
      } else if (seen.isPinged) {
        page.terminate();
      } else {
        seen.isPinged = true;
        page.ping();
      }
    }
    if (this.#pages.size > 0)
      this.#timer = this.#clock.setTimer(this.#silentMsMax, () => this.#look(), { background: true });
  }
}
