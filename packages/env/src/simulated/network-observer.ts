/** Observes everything in flight between the hosts, for example for a page that displays it. */
import type { PipeEvent } from "./pipe.ts";

/** One direction of a connection. The opposite direction has names and ports swapped. */
export interface ConnectionDirection {
  readonly from: string;
  readonly fromPort: number;
  readonly to: string;
  readonly toPort: number;
}

/** Does not affect the run: the trace is the same with and without it. An item is the same object in all calls. */
export interface NetworkObserver {
  /** Called again when a held item is sent once more. */
  sent(item: PipeEvent, way: ConnectionDirection, arrivesAtMs: number): void;
  /** The item is held, because of a partition or because the other host is off. */
  held(item: PipeEvent): void;
  /** The item has arrived, or was given up. */
  over(item: PipeEvent): void;
}
