/** Waits for a state of the metadata. */
import type { Clock } from "@samsa/env";
import type { MetadataImage } from "@samsa/metadata/image";

export class MetadataImageWaiter {
  readonly #clock: Clock;
  readonly #waiting = new Set<{ holds: (image: MetadataImage) => boolean; resolve: () => void }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  changed(image: MetadataImage): void {
    for (const each of this.#waiting) if (each.holds(image)) each.resolve();
  }

  /** Resolves when `holds` is true for `current` or a later image, or after the timeout. */
  async until(
    current: MetadataImage,
    holds: (image: MetadataImage) => boolean,
    waitMsMax = Number.POSITIVE_INFINITY,
  ): Promise<void> {
    if (holds(current)) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    const waiter = { holds, resolve };
    this.#waiting.add(waiter);
    const timer = Number.isFinite(waitMsMax) ? this.#clock.setTimer(waitMsMax, resolve) : undefined;
    await promise;
    timer?.cancel();
    this.#waiting.delete(waiter);
  }
}
