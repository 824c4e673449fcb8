/** The idle ratio of the event loop, measured at a fixed interval so that it does not depend on the scrapes. */
import { performance } from "node:perf_hooks";

export const idleRatioIntervalMs = 5000;

/** Until the first interval has ended, `value` is the ratio since the measurement began. */
export class EventLoopIdleRatio {
  #start = performance.eventLoopUtilization();
  #last: number | undefined;

  constructor() {
    setInterval(() => {
      this.#last = this.#sinceStart();
      this.#start = performance.eventLoopUtilization();
    }, idleRatioIntervalMs).unref();
  }

  get value(): number {
    return this.#last ?? this.#sinceStart();
  }

  #sinceStart(): number {
    return 1 - (performance.eventLoopUtilization(this.#start).utilization || 0);
  }
}

let ofProcess: EventLoopIdleRatio | undefined;

/** The first call begins the measurement. */
export function idleRatioOfProcess(): EventLoopIdleRatio {
  ofProcess ??= new EventLoopIdleRatio();
  return ofProcess;
}
