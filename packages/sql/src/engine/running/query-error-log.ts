/**
 * Collects the errors in single rows of a query, which are skipped or changed while the query continues. An error is
 * logged, with a rate limit, since a topic may have a million invalid rows. The last errors are kept for EXPLAIN. Each
 * kind of error also becomes a *problem* of the query's health, which stays until a user acknowledges it, or until a
 * view withdraws all its rows by reporting a negative count.
 */
import type { Clock, Logger } from "@samsa/env";
import { canAcknowledge, createProblem, type Problem, type ProblemFilter, problemKey } from "@samsa/health/problems";
import { escapeControlCharacters, shortened } from "../../common/values/readable-text.ts";
import type { ProcessingError, ProcessingLog } from "../records/graph-context.ts";

export interface RecordedQueryError extends ProcessingError {
  /** When it last occurred. */
  readonly timeMs: number;
  readonly times: number;
}

export interface ErrorLogEnvironment {
  readonly clock: Pick<Clock, "nowMs" | "monotonicMs">;
  readonly logger: Pick<Logger, "warn">;
  /** Whether the view counts its failed rows itself. Their errors are then only logged, and kept for EXPLAIN. */
  readonly isStrict?: boolean;
}

/** Distinct problems that are kept for each query. */
export const recordedErrorsMax = 10;
/** Characters of a reason, which may quote the row. */
const reasonLengthMax = 500;
/** After a problem was logged, others of the same kind are only counted for this time. */
const silenceMs = 60_000;

interface Kind {
  readonly loggedMs: number;
  /** Occurrences since the last log line. */
  unlogged: number;
}

function timesText(times: number): string {
  return times === 1 ? "" : ` (${times} times)`;
}

export class QueryErrorLog {
  readonly #queryId: string;
  readonly #environment: ErrorLogEnvironment;
  /** By the attempted operation, so the number is bounded by the size of the query. */
  readonly #kinds = new Map<string, Kind>();
  #last: readonly RecordedQueryError[] = [];
  /** By `problemKey`, each with its first reason. The subject is the attempted operation. */
  readonly #problems = new Map<string, Problem>();
  /**
   * The number of rows with each problem. It is infinite for a problem from before a restart, whose rows are unknown,
   * so that only an acknowledgement ends it.
   */
  readonly #rows = new Map<string, number>();
  readonly #inherited: string[] = [];
  #count = 0;
  #store: ((problems: readonly Problem[]) => void) | undefined;
  #listener: ((warning: string) => void) | undefined;

  constructor(queryId: string, environment: ErrorLogEnvironment) {
    this.#queryId = queryId;
    this.#environment = environment;
  }

  /** The total number of problems. */
  get count(): number {
    return this.#count;
  }

  /** The newest is last. */
  get last(): readonly RecordedQueryError[] {
    return this.#last;
  }

  /** The number of problems and the last ones, a line for each; undefined if there were none. */
  get summary(): string | undefined {
    if (this.#count === 0) return undefined;
    const lines = this.#last.map(({ doing, reason, times }) => `  ${doing}: ${reason}${timesText(times)}`);
    const total = this.#count === 1 ? "1 problem" : `${this.#count} problems`;
    return [`${total} may have affected the result:`, ...lines].join("\n");
  }

  get unacknowledged(): readonly Problem[] {
    return [...this.#problems.values()];
  }

  /** Returns the problems that have ended. The errors stay for EXPLAIN. */
  acknowledge(filter: ProblemFilter): Problem[] {
    const ended = this.unacknowledged.filter((problem) => canAcknowledge(problem, filter));
    for (const problem of ended) this.#problems.delete(problemKey(problem));
    if (ended.length > 0) this.#store?.(this.unacknowledged);
    return ended;
  }

  /** Adds the problems from before a restart, and passes all problems to `store` whenever they change. */
  restore(earlier: readonly Problem[], store: (problems: readonly Problem[]) => void): void {
    const hasNew = this.#problems.size > 0;
    for (const problem of earlier) this.#problems.set(problemKey(problem), problem);
    for (const problem of earlier) this.#rows.set(problemKey(problem), Number.POSITIVE_INFINITY);
    this.#store = store;
    if (hasNew) store(this.unacknowledged);
  }

  /** Also passes further log lines to `listener`, with the same rate limit. */
  listen(listener: (warning: string) => void): void {
    this.#listener = listener;
    for (const warning of this.#inherited) listener(warning);
  }

  /** Adds a problem of another query whose result this query reads. The other query has logged it already. */
  inherit({ doing, reason }: ProcessingError): void {
    this.#count++;
    this.#keep({ doing, reason });
    this.#inherited.push(`${doing}: ${reason}`);
    this.#listener?.(`${doing}: ${reason}`);
  }

  readonly note: ProcessingLog = ({ code = "row-errors", doing, reason: whole, rows = 1, cause }) => {
    const key = problemKey({ code, subject: doing });
    if (rows < 0) return this.#withdraw(key, doing, -rows);
    const reason = escapeControlCharacters(shortened(whole, reasonLengthMax));
    this.#count += rows;
    this.#rows.set(key, (this.#rows.get(key) ?? 0) + rows);
    if (!this.#problems.has(key) && !(cause !== undefined && this.#environment.isStrict)) {
      this.#problems.set(key, createProblem(code, doing, `While ${doing}: ${reason}`));
      this.#store?.(this.unacknowledged);
    }
    this.#keep({ doing, reason, rows });
    this.#log({ doing, reason });
  };

  /** A view passes through states that never existed, such as a count of 0 before its first rows. Their errors end. */
  #withdraw(key: string, doing: string, rows: number): void {
    const before = this.#rows.get(key) ?? 0;
    if (before === Number.POSITIVE_INFINITY) return;
    this.#count -= Math.min(before, rows);
    this.#rows.set(key, Math.max(0, before - rows));
    if (before > rows) return;
    this.#last = this.#last.filter((each) => each.doing !== doing);
    if (this.#problems.delete(key)) this.#store?.(this.unacknowledged);
  }

  #keep({ doing, reason, rows = 1 }: ProcessingError): void {
    const same = this.#last.find((each) => each.doing === doing && each.reason === reason);
    const others = this.#last.filter((each) => each !== same);
    const problem = { doing, reason, timeMs: this.#environment.clock.nowMs(), times: (same?.times ?? 0) + rows };
    this.#last = [...others, problem].slice(-recordedErrorsMax);
  }

  #log({ doing, reason }: ProcessingError): void {
    const { clock, logger } = this.#environment;
    const nowMs = clock.monotonicMs();
    const kind = this.#kinds.get(doing);
    if (kind !== undefined && nowMs < kind.loggedMs + silenceMs) {
      kind.unlogged++;
      return;
    }
    const before = kind === undefined || kind.unlogged === 0 ? "" : ` (${kind.unlogged} more since the last such line)`;
    logger.warn(`${this.#queryId}, ${doing}: ${reason}${before}`);
    this.#listener?.(`${doing}: ${reason}${before}`);
    this.#kinds.set(doing, { loggedMs: nowMs, unlogged: 0 });
  }
}
