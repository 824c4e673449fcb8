/** What the application saw during a run of the jobs' scenario. All times are the simulation's. */

/** The value of a job. Each call of `add` has its own serial number. */
export interface Task {
  readonly serial: number;
}

export interface Period {
  readonly fromMs: number;
  /** Infinite until it has ended. */
  toMs: number;
}

export interface Add extends Period {
  readonly serial: number;
  /** `single`: no other add has the id. `ordered`: its group has no delays or priorities. `edit`: the id is used often. */
  readonly kind: "plain" | "single" | "ordered" | "edit";
  readonly id: string | undefined;
  readonly delayMs: number;
  readonly isReplace: boolean;
  outcome: "unknown" | "stored" | "aborted";
}

export interface Cancel extends Period {
  readonly id: string;
  /** `committed`: it was in a transaction, which gives no result. */
  outcome: "unknown" | "will not start" | "too late" | "committed" | "aborted";
}

/** One call of the handler. It ends with its process at the latest. */
export interface Run extends Period {
  readonly add: Add;
  readonly group: string | undefined;
  readonly attempt: number;
  readonly host: string;
  outcome: "running" | "succeeded" | "failed" | "later" | "aborted" | "killed";
}

/** A worker was frozen, or had no contact with the broker. */
export interface Stall extends Period {
  readonly host: string;
}

export interface Rate {
  readonly jobs: number;
  readonly perMs: number;
}

export interface Limits {
  readonly groupConcurrency: number;
  readonly rate?: Rate;
  readonly groupRate?: Rate;
}

/** The handlers give this time to `RetryLater`. */
export const laterMs = 700;

export class JobHistory {
  /** By serial number. */
  readonly adds: Add[] = [];
  readonly cancels: Cancel[] = [];
  /** In the order of their starts. */
  readonly runs: Run[] = [];
  readonly stalls: Stall[] = [];
  /** From the end of `pause` to the call of `resume`. */
  readonly pauses: Period[] = [];
  /** The serial numbers of the queue's dead jobs, and of those for which `onDead` has returned. */
  readonly dead = new Set<number>();
  readonly reportedDead = new Set<number>();
}
