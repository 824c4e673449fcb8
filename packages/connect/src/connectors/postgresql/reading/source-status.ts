/**
 * What the connector's status says about tables: current problems, and earlier events that made copies differ.
 *
 * The events have a source partition of their own, so they remain after a restart until the user deletes that offset.
 * Invariant for callers: they yield `store()` before a position that is past the event.
 */
import type { SettingDefinitions, SourceBatch, SourceContext, SourcePartition } from "../../../connector/index.ts";

type Context = Pick<SourceContext<SettingDefinitions>, "offsetOf" | "report" | "name">;

/** The status counts further ones. */
const listedMax = 3;
/** Further events are only logged. */
const storedMax = 100;

export class SourceStatus {
  readonly #context: Context;
  readonly #warn: (text: string) => void;
  readonly #partition: SourcePartition;
  readonly #differences: Set<string>;
  #problems: readonly string[] = [];
  #isStored: boolean;

  /** `server`: the topic prefix. `warn` logs each text once. `isFirst`: there was no position before. */
  constructor(
    context: Context,
    { server, warn, isFirst }: { readonly server: string; warn(text: string): void; readonly isFirst: boolean },
  ) {
    this.#context = context;
    this.#warn = warn;
    this.#partition = { server, samsa: "differences" };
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

  /** Copies of a table differ from it, and no later record corrects them. */
  addDifference(text: string): void {
    this.#warn(text);
    if (this.#differences.has(text) || this.#differences.size >= storedMax) return;
    this.#differences.add(text);
    this.#isStored = false;
    this.#report();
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
    const lines = [...listed(this.#problems), ...listed([...this.#differences].toReversed())];
    if (this.#differences.size > 0) {
      const deletion = JSON.stringify([{ partition: this.#partition, offset: null }]);
      lines.push(
        `When the copies are corrected, stop the connector and clear this: samsa connect offsets ${this.#context.name} --set '${deletion}'`,
      );
    }
    this.#context.report({ problem: lines.join("\n") || null });
  }
}

const listed = (texts: readonly string[]): readonly string[] =>
  texts.length > listedMax ? [...texts.slice(0, listedMax), `${texts.length - listedMax} more are in the log.`] : texts;
