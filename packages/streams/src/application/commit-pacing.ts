/** Decides when an instance commits, and how much asynchronous work a transaction takes on. */
import type { Clock } from "@samsa/env";
import type { CommitUrgency } from "../operators/operator.ts";

/** With a backlog, a commit that is requested `soon` follows after this many times the duration of the last one. */
const workPerCommit = 4;
/** After this many failed commits in a row the application has a problem. */
const failuresMin = 3;

export interface CommitPacingOptions {
  readonly clock: Clock;
  readonly commitIntervalMs: number;
  readonly backlogCommitIntervalMs?: number | undefined;
  /** Whether the interval begins with the end of the last commit, and not with the first record after it. */
  readonly commitsAfterPause?: boolean;
  /** Infinite without transactions. */
  readonly transactionTimeoutMs: number;
}

export class CommitPacing {
  readonly #options: CommitPacingOptions;
  /** When the work or the commit began. */
  #startMs = 0;
  #intervalStartMs: number;
  #requested: CommitUrgency | undefined;
  #lastDurationMs = 0;
  #failures = 0;
  #lastFailure = "";
  /** The most records of a task that may wait for asynchronous steps. */
  unfinishedMax: number = Number.POSITIVE_INFINITY;
  /** Whether more records are waiting, here or on the brokers. */
  hasBacklog = false;

  constructor(options: CommitPacingOptions) {
    this.#options = options;
    this.#intervalStartMs = options.clock.monotonicMs();
  }

  get dueInMs(): number {
    if (this.#requested === "now") return 0;
    const { clock, commitIntervalMs: usualMs, backlogCommitIntervalMs = usualMs } = this.#options;
    const commitIntervalMs = this.hasBacklog ? backlogCommitIntervalMs : usualMs;
    const soonMs = this.#requested === "soon" ? Math.max(1, workPerCommit * this.#lastDurationMs) : commitIntervalMs;
    return Math.min(this.#startMs + soonMs, this.#intervalStartMs + commitIntervalMs) - clock.monotonicMs();
  }

  get isRequested(): boolean {
    return this.#requested !== undefined;
  }

  /** Why nothing is committed; undefined while there is progress. */
  get problem(): string | undefined {
    return this.#failures < failuresMin ? undefined : `Its commits keep failing: ${this.#lastFailure}`;
  }

  request(urgency: CommitUrgency): void {
    if (this.#requested !== "now") this.#requested = urgency;
  }

  /** Called when there is no more work that could share the commit. */
  idle(): void {
    if (this.#requested === "soon") this.#requested = "now";
  }

  /** Called before the first record after a commit, and at the start of a commit. */
  restart(): void {
    this.#startMs = this.#options.clock.monotonicMs();
    if (!this.#options.commitsAfterPause) this.#intervalStartMs = this.#startMs;
    this.#requested = undefined;
  }

  /** `drainMs` is how long the commit has waited for asynchronous steps. */
  committed(drainMs: number, isProgress: boolean): void {
    this.#lastDurationMs = this.#options.clock.monotonicMs() - this.#startMs;
    this.#intervalStartMs = this.#options.clock.monotonicMs();
    if (isProgress) this.#failures = 0;
    if (drainMs > 0 && drainMs < this.#drainMsMax / 4) this.unfinishedMax *= 2;
  }

  /** Returns true if this failure makes it a problem. */
  failed(reason: string): boolean {
    this.#lastFailure = reason;
    return ++this.#failures === failuresMin;
  }

  /** Called after a failed commit. If its records took too long, the next transactions get fewer of them. */
  shrinkAfter(drainMs: number, unfinished: number): void {
    if (drainMs > this.#drainMsMax / 2)
      this.unfinishedMax = Math.max(1, Math.floor((unfinished * this.#drainMsMax) / 2 / drainMs));
  }

  get #drainMsMax(): number {
    return this.#options.transactionTimeoutMs - this.#options.commitIntervalMs;
  }
}
