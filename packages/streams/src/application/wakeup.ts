/** Lets a loop sleep until there is something to do. A `call` before the sleep is not lost. */
import type { Clock } from "@samsa/env";

export class WakeupSignal {
  readonly #clock: Clock;
  #isCalled = false;
  #end: () => void = () => {};

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  call(): void {
    this.#isCalled = true;
    this.#end();
  }

  /** Lets other work on the event loop run. */
  turn(): Promise<void> {
    this.#isCalled = false;
    return new Promise((resolve) => this.#clock.defer(resolve));
  }

  /** Resolves after `call`, or after `ms`. */
  async rest(ms: number): Promise<void> {
    if (!this.#isCalled)
      await new Promise<void>((resolve) => {
        const timer = this.#clock.setTimer(ms, resolve);
        this.#end = () => {
          timer.cancel();
          resolve();
        };
      });
    this.#isCalled = false;
    this.#end = () => {};
  }
}
