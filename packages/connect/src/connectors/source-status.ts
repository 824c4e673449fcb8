/**
 * What a source's status reports: current problems, and earlier events that made its topics or their copies differ.
 *
 * The events have a source partition of their own, so they remain after a restart until the user deletes that offset.
 * Invariant for callers: they yield `store()` before a position that is past the event.
 */
import type { SettingDefinitions, SourceBatch, SourceContext, SourcePartition } from "../connector/index.ts";
import { statusLinesOf } from "../connector/status-lines.ts";

type Context = Pick<SourceContext<SettingDefinitions>, "offsetOf" | "report" | "name">;

export interface SourceProblemReporterOptions {
  /** Distinguishes the events from those of other tasks and servers. */
  readonly owner: SourcePartition;
  /** Logs each text once. */
  warn(text: string): void;
  /** There was no position before. */
  readonly isFirst: boolean;
}

/** The status counts further ones. */
const listedMax = 3;
/** Earlier events are only in the log. */
const storedMax = 100;

export class SourceProblemReporter {
  readonly #context: Context;
  readonly #warn: (text: string) => void;
  readonly #partition: SourcePartition;
  readonly #differences: Set<string>;
  /** The differences that can still be explained, each with the events that this needs. */
  readonly #explanations = new Map<string, Set<string>>();
  #problems: readonly string[] = [];
  #isStored: boolean;

  constructor(context: Context, { owner, warn, isFirst }: SourceProblemReporterOptions) {
    this.#context = context;
    this.#warn = warn;
    this.#partition = { ...owner, samsa: "differences" };
    const stored = context.offsetOf(this.#partition)?.differences;
    this.#differences = new Set(typeof stored === "string" && !isFirst ? (JSON.parse(stored) as string[]) : []);
    this.#isStored = stored === undefined || !isFirst;
    for (const text of this.#differences) warn(text);
  }

  /** Replaces the current problems. */
  setProblems(problems: readonly string[]): void {
    for (const problem of problems) this.#warn(problem);
    this.#problems = problems;
    this.#report();
  }

  /** Records are missing, doubled or outdated, and no later record corrects that. `unless`: see `withdrawDifferences`. */
  addDifference(text: string, unless?: string): void {
    this.#warn(text);
    if (unless === undefined) this.#explanations.delete(text);
    else if (this.#differences.has(text)) this.#explanations.get(text)?.add(unless);
    else this.#explanations.set(text, new Set([unless]));
    if (this.#differences.has(text)) return;
    if (this.#differences.size >= storedMax) this.#differences.delete(this.#differences.values().next().value ?? "");
    this.#differences.add(text);
    this.#isStored = false;
    this.#report();
  }

  /** Removes the differences that have no other `unless` left. The event `a` includes `a:b`. */
  withdrawDifferences(event: string): void {
    for (const [text, events] of this.#explanations) {
      for (const each of events) if (each === event || each.startsWith(`${event}:`)) events.delete(each);
      if (events.size > 0) continue;
      this.#explanations.delete(text);
      this.#differences.delete(text);
      this.#isStored = false;
      this.#report();
    }
  }

  /** Returns the batch to yield, or none if nothing has changed. */
  store(): SourceBatch[] {
    if (this.#isStored) return [];
    this.#isStored = true;
    // Kafka Connect allows no arrays in offsets.
    const offset = { differences: JSON.stringify([...this.#differences]) };
    return [{ records: [], partition: this.#partition, offset }];
  }

  #report(): void {
    const lines = [
      ...statusLinesOf(this.#problems, listedMax),
      ...statusLinesOf([...this.#differences].toReversed(), listedMax),
    ];
    if (this.#differences.size > 0) {
      const deletion = JSON.stringify([{ partition: this.#partition, offset: null }]);
      lines.push(
        `When that is checked or corrected, stop the connector and clear this: samsa connect offsets ${this.#context.name} --set '${deletion}'`,
      );
    }
    this.#context.report({ problem: lines.join("\n") || null });
  }
}
