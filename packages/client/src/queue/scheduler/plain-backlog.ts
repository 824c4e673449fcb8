/**
 * Tells the scheduler how many plain jobs wait or run. The brokers are asked only while the scheduler has due jobs that
 * rank below the plain ones.
 */
import type { Deadline } from "../../cluster/deadline.ts";
import type { DelayMoverContext } from "../delay-mover.ts";
import { readPendingRanges } from "../queue-state.ts";

const intervalMs = 250;

export class PlainBacklog {
  readonly #context: DelayMoverContext;
  readonly #stopping: Deadline;
  readonly #onCount: () => void;
  /** Undefined while nobody needs the count. */
  #jobs: number | undefined;
  #state: "idle" | "needed" | "counted" = "idle";

  constructor(context: DelayMoverContext, stopping: Deadline, onCount: () => void) {
    this.#context = context;
    this.#stopping = stopping;
    this.#onCount = onCount;
  }

  /** Returns infinity until there is a recent count. `onCount` is called for each new one. */
  count(): number {
    const wasIdle = this.#state === "idle";
    this.#state = "needed";
    // Only the end of the scheduler rejects.
    if (wasIdle) this.#countWhileNeeded().catch(() => {});
    return this.#jobs ?? Number.POSITIVE_INFINITY;
  }

  async #countWhileNeeded(): Promise<void> {
    while (this.#state === "needed") {
      this.#jobs = await this.#read();
      this.#state = "counted";
      this.#onCount();
      await this.#stopping.sleep(intervalMs);
    }
    this.#jobs = undefined;
    this.#state = "idle";
  }

  /** A failure must not keep jobs from starting. */
  async #read(): Promise<number> {
    const { kafka, queue, logger } = this.#context;
    try {
      return (await readPendingRanges(kafka.admin(), queue)).reduce((sum, { count }) => sum + count, 0);
    } catch (error) {
      logger.debug("The plain jobs could not be counted, so they get no precedence", { queue, error });
      return 0;
    }
  }
}
