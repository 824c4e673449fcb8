/**
 * Further inputs of a whole task, each with its own ends and failures. They share their fetches. A reader has each
 * partition once, so two inputs of one topic need two.
 */
import type { PartitionReader } from "@samsa/client/internals";
import type { TaskOpenerOptions } from "../tasks/open-tasks.ts";
import { WholeInputs, type WholeInputsDependencies } from "./whole-inputs.ts";

type Dependencies = WholeInputsDependencies & Pick<TaskOpenerOptions, "createReader">;

export class SeparateInputs {
  readonly #parts: Dependencies;
  /** The inputs of each reader, by their topics. */
  readonly #readers = new Map<PartitionReader, Map<string, WholeInputs>>();

  constructor(parts: Dependencies) {
    this.#parts = parts;
  }

  create(topics: readonly string[]): WholeInputs {
    const isFree = (taken: ReadonlyMap<string, WholeInputs>): boolean =>
      topics.every((topic) => taken.get(topic)?.isClosed ?? true);
    const [reader, taken] = [...this.#readers].find(([, each]) => isFree(each)) ?? this.#addReader();
    // A new table can have the topic name of a dropped one.
    this.#parts.startOffsets.forget(topics);
    const inputs = new WholeInputs({ ...this.#parts, reader, isShared: true });
    for (const topic of topics) taken.set(topic, inputs);
    return inputs;
  }

  close(): void {
    for (const [reader, taken] of this.#readers) {
      for (const inputs of taken.values()) inputs.close();
      reader.close();
    }
    this.#readers.clear();
  }

  #addReader(): readonly [PartitionReader, Map<string, WholeInputs>] {
    const taken = new Map<string, WholeInputs>();
    // No transaction has the offsets of these inputs, so none syncs their records.
    const reader = this.#parts.createReader((error, { topic }) => taken.get(topic)?.fail(error), { isDurable: true });
    this.#readers.set(reader, taken);
    return [reader, taken];
  }
}
