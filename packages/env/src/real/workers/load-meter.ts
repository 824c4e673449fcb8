/** Decides whether work is worth moving to other threads. */

const windowMs = 100;
/**
 * The CPU time of the whole process is compared, in cores. The event loop's own share falls as soon as threads help, which
 * would switch them off again.
 */
const busyCoresMin = 0.6;
/** With less work to move, the process is busy with something else. */
const bytesPerMsMin = 5000;

export class LoadMeter {
  readonly #cpuMs: () => number;
  #windowStartMs = Number.NEGATIVE_INFINITY;
  #windowStartCpuMs = 0;
  #bytes = 0;
  #isBusy = false;

  constructor(cpuMs: () => number) {
    this.#cpuMs = cpuMs;
  }

  /** Counts the bytes, and returns whether the last complete window was busy. */
  isBusy(bytes: number, nowMs: number): boolean {
    const elapsedMs = nowMs - this.#windowStartMs;
    if (elapsedMs >= windowMs) {
      const cpuMs = this.#cpuMs();
      this.#isBusy =
        this.#bytes >= bytesPerMsMin * elapsedMs && cpuMs - this.#windowStartCpuMs >= busyCoresMin * elapsedMs;
      this.#windowStartMs = nowMs;
      this.#windowStartCpuMs = cpuMs;
      this.#bytes = 0;
    }
    this.#bytes += bytes;
    return this.#isBusy;
  }
}
