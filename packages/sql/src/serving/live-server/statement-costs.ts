/** What the live queries of a server cost, by their texts without values. */
import type { Clock } from "@samsa/env";
import type { Token } from "../../common/parser/lexer.ts";

/** The live queries of one server that differ only in their values. */
export interface LiveStatement {
  /** It has `?` for each value and literal, and no comments. */
  readonly text: string;
  /** `rows`: it takes the changed rows of one view, and needs no runs. `runs`: it runs again when a step touches it. */
  readonly kind: "rows" | "runs";
  readonly subscribers: number;
  /** The temporary views that have replaced the runs of some of them, and their memory. Each update counts as a run. */
  readonly temporaryViews: number;
  readonly temporaryViewBytes: number;
  readonly runs: number;
  /** The averages of a run. The time is measured, and includes the waits for other servers. */
  readonly runMs: number;
  readonly rowsRead: number;
  /** The share of the server's time that its runs have taken in about the last minute. */
  readonly load: number;
  /** How often one of them has exceeded a limit. */
  readonly refusals: number;
  /** The statements that create the indexes with which it would read fewer rows. */
  readonly advice: readonly string[];
}

const textLengthMax = 2000;
/** Statements without subscribers are forgotten beyond this. */
const statementsMax = 1000;
const loadWindowMs = 60_000;
/** Only so many costly runs in a row make a statement costly, so one user with many rows does not. */
const expectedRuns = 3;

export class StatementCost {
  subscribers = 0;
  refusals = 0;
  /** The memory of each temporary view. */
  readonly views: Set<{ readonly bytes: number }> = new Set();
  /** A user sees the statement only with the permission to read all of these. */
  readonly topics: readonly string[];
  readonly #description: Pick<LiveStatement, "text" | "kind">;
  readonly #clock: Clock;
  #lastCostsMs: number[] = Array(expectedRuns).fill(0);
  #total = { runs: 0, ms: 0, rows: 0 };
  #recent = { ms: 0, atMs: Number.NEGATIVE_INFINITY };
  #advice: { readonly indexes: string; readonly statements: readonly string[] } | undefined;

  constructor(description: Pick<LiveStatement, "text" | "kind">, topics: readonly string[], clock: Clock) {
    this.#description = description;
    this.topics = topics;
    this.#clock = clock;
  }

  /** That of the first run of a further query. */
  get expectedCostMs(): number {
    return Math.min(...this.#lastCostsMs);
  }

  get isActive(): boolean {
    return this.subscribers > 0 || this.#clock.monotonicMs() - this.#recent.atMs < loadWindowMs;
  }

  expect(costMs: number): void {
    this.#lastCostsMs = [...this.#lastCostsMs.slice(1), costMs];
  }

  addRun(runMs: number, rowsRead: number): void {
    const { runs, ms, rows } = this.#total;
    this.#total = { runs: runs + 1, ms: ms + runMs, rows: rows + rowsRead };
    this.#recent = { ms: this.#recentMs + runMs, atMs: this.#clock.monotonicMs() };
  }

  /** `find` is called again only when the run had other indexes. */
  advise(indexes: string, find: () => readonly string[]): void {
    if (this.#advice?.indexes !== indexes) this.#advice = { indexes, statements: find() };
  }

  describe(): LiveStatement {
    const { runs, ms, rows } = this.#total;
    return {
      ...this.#description,
      subscribers: this.subscribers,
      temporaryViews: this.views.size,
      temporaryViewBytes: [...this.views].reduce((sum, { bytes }) => sum + bytes, 0),
      runs,
      runMs: runs && ms / runs,
      rowsRead: runs && Math.round(rows / runs),
      load: this.#recentMs / loadWindowMs,
      refusals: this.refusals,
      advice: this.#advice?.statements ?? [],
    };
  }

  get #recentMs(): number {
    return this.#recent.ms * Math.exp((this.#recent.atMs - this.#clock.monotonicMs()) / loadWindowMs);
  }
}

export class StatementCosts {
  readonly #clock: Clock;
  readonly #statements = new Map<string, StatementCost>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get active(): StatementCost[] {
    return [...this.#statements.values()].filter(({ isActive }) => isActive);
  }

  of(text: string, kind: LiveStatement["kind"], topics: readonly string[]): StatementCost {
    const key = JSON.stringify([kind, topics, text]);
    const known = this.#statements.get(key);
    if (known !== undefined) return known;
    if (this.#statements.size >= statementsMax) this.#forgetOldest();
    const cost = new StatementCost({ text, kind }, topics, this.#clock);
    this.#statements.set(key, cost);
    return cost;
  }

  /** It looks at two for each new one, so the unused ones are removed quicker than they are added. */
  #forgetOldest(): void {
    const [first, second] = this.#statements;
    for (const [key, cost] of [first, second].filter((entry) => entry !== undefined)) {
      this.#statements.delete(key);
      if (cost.subscribers > 0) this.#statements.set(key, cost);
    }
  }
}

/** Literals are left out too, because a program can have written its user's values into the text. */
export function textWithoutValues(text: string, tokens: readonly Token[]): string {
  let [shown, end] = ["", 0];
  for (const token of tokens) {
    // All tokens of a template's value have its range.
    if (token.start < end || token.kind === "end") continue;
    const written = text.slice(token.start, token.end);
    const isValue = token.kind === "text" || token.kind === "number" || written.startsWith("$");
    shown += (token.start > end && shown !== "" ? " " : "") + (isValue ? "?" : written);
    end = token.end;
  }
  shown = shown.replace(/\?(, ?\?)+/g, "?, …");
  return shown.length > textLengthMax ? `${shown.slice(0, textLengthMax)}…` : shown;
}
