/** Works through many partitions or objects, a few at a time, and shows the progress. */
import type { Clock } from "@samsa/env";
import { readableSize } from "../terminal/readable.ts";
import type { Terminal } from "../terminal/terminal.ts";

/** With the size of an object, this bounds the memory. */
const concurrency = 4;
const progressMs = 5000;

export class ConcurrentTransferRunner {
  bytes = 0;
  readonly #terminal: Terminal;
  readonly #clock: Clock;
  readonly #title: string;
  readonly #totalText: () => string;
  #shownMs: number;
  #failure: { readonly error: unknown } | undefined;

  constructor(terminal: Terminal, clock: Clock, title: string, totalText: () => string) {
    this.#terminal = terminal;
    this.#clock = clock;
    this.#title = title;
    this.#totalText = totalText;
    this.#shownMs = clock.monotonicMs();
  }

  /** Throws if the work on another item has failed, so that a large partition does not delay the error. */
  add(bytes: number): void {
    if (this.#failure !== undefined) throw this.#failure.error;
    this.bytes += bytes;
    if (this.#clock.monotonicMs() - this.#shownMs < progressMs) return;
    this.#shownMs = this.#clock.monotonicMs();
    this.#terminal.writeMessage(`${this.#title}: ${readableSize(this.bytes)}${this.#totalText()}`);
  }

  /** Rejects with the first error, when no work is running any more. */
  async each<Item>(items: readonly Item[], work: (item: Item) => Promise<void>): Promise<void> {
    const queue = items.values();
    const worker = async (): Promise<void> => {
      try {
        for (const item of queue) {
          this.add(0);
          await work(item);
        }
      } catch (error) {
        this.#failure ??= { error };
      }
    };
    await Promise.all(Array.from({ length: concurrency }, worker));
    this.add(0);
  }
}
