/** Asks the source whether its tables were still the same at a boundary, so that no later change is published without their end. */
import { Deadline } from "@samsa/client/internals";
import type { Clock } from "@samsa/env";
import type { BoundarySource } from "../../connector/rows/boundaries.ts";
import type { Boundary } from "../source-queue.ts";

/** After this time the records are committed without their boundary, which follows when it is confirmed. */
const waitMsMax = 250;

interface Check {
  readonly boundary: Boundary;
  state: "running" | "confirmed" | "refused";
  readonly ended: Promise<void>;
}

export class BoundaryChecks {
  readonly #source: BoundarySource<unknown>;
  readonly #clock: Clock;
  readonly #onEnded: () => void;
  /** Only one runs at a time. */
  #last: Check | undefined;

  constructor(source: BoundarySource<unknown>, clock: Clock, onEnded: () => void) {
    this.#source = source;
    this.#clock = clock;
    this.#onEnded = onEnded;
  }

  /** Starts the check if it is missing. */
  isConfirmed(boundary: Boundary): boolean {
    if (this.#source.confirm === undefined) return true;
    const last = this.#last;
    // Without further records, a later position shows readers nothing new.
    if (last?.state === "confirmed" && last.boundary.records === boundary.records) return true;
    if (last?.boundary === boundary || last?.state === "running") return false;
    const ended = this.#source
      .confirm(boundary.position)
      .catch(() => false)
      .then((isConfirmed) => {
        check.state = isConfirmed ? "confirmed" : "refused";
        this.#onEnded();
      });
    const check: Check = { boundary, state: "running", ended };
    this.#last = check;
    return false;
  }

  async wait(boundary: Boundary | undefined, timeoutMs: number = waitMsMax): Promise<void> {
    let deadline: Deadline | undefined;
    while (boundary !== undefined && !this.isConfirmed(boundary) && this.#last?.state === "running") {
      deadline ??= new Deadline(this.#clock, timeoutMs);
      if (deadline.isOver) return;
      await deadline.wait(this.#last.ended);
    }
  }
}
