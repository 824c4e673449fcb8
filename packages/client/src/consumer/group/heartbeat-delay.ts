/** The wait between two heartbeats. It ends at once when there is a reason to continue. */
import type { Clock } from "@samsa/env";

export class InterruptibleHeartbeatWait {
  readonly #clock: Clock;
  #end: () => void = () => {};

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  async wait(ms: number, options: { readonly background?: boolean } = {}): Promise<void> {
    await new Promise<void>((resolve) => {
      const timer = this.#clock.setTimer(ms, resolve, options);
      this.#end = () => {
        timer.cancel();
        resolve();
      };
    });
  }

  end(): void {
    this.#end();
  }
}
