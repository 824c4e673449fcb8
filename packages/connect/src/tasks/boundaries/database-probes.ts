/**
 * Finds out how complete a position is. A probe notes the time and the progress topic's offset, and then reads the end of
 * the database's log. So a position at that end has all that was committed before both, and no clocks are compared.
 */
import type { SourceProgress } from "@samsa/client/internals";
import type { BoundarySource, ProbeCause } from "../../connector/rows/boundaries.ts";

export type Completeness = Pick<SourceProgress, "completeMs" | "completeOffset">;

/** In a long backlog, a new probe replaces the newest one. */
const waitingProbesMax = 256;

export interface DatabaseProbesOptions {
  readonly now: () => Completeness;
  readonly finished: () => void;
  readonly failed: (error: unknown) => void;
}

export class DatabaseProbes {
  readonly #source: BoundarySource<unknown>;
  readonly #options: DatabaseProbesOptions;
  /** A request does not wait for the probe of a heartbeat, which may be slow. */
  readonly #states: Record<ProbeCause, "idle" | "running" | "outdated"> = { request: "idle", heartbeat: "idle" };
  #waiting: (Completeness & { readonly isReached: (position: unknown) => boolean })[] = [];

  constructor(source: BoundarySource<unknown>, options: DatabaseProbesOptions) {
    this.#source = source;
    this.#options = options;
  }

  start(cause: ProbeCause): void {
    if (this.#states[cause] === "idle") void this.#run(cause);
    else this.#states[cause] = "outdated";
  }

  isAnyReached(position: unknown): boolean {
    return this.#waiting.some(({ isReached }) => isReached(position));
  }

  takeReached(position: unknown): readonly Completeness[] {
    const reached = this.#waiting.filter(({ isReached }) => isReached(position));
    this.#waiting = this.#waiting.filter((probe) => !reached.includes(probe));
    return reached;
  }

  async #run(cause: ProbeCause): Promise<void> {
    this.#states[cause] = "running";
    try {
      const probe = { ...this.#options.now(), isReached: await this.#source.probe(cause) };
      this.#waiting.splice(waitingProbesMax - 1, 1, probe);
      this.#options.finished();
    } catch (error) {
      this.#options.failed(error);
    }
    this.#end(cause);
  }

  #end(cause: ProbeCause): void {
    if (this.#states[cause] === "outdated") void this.#run(cause);
    else this.#states[cause] = "idle";
  }
}
