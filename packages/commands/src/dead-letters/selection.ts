/** The partitions of a dead letter topic, and the letters that the arguments of a command select. */
import type { Kafka } from "@samsa/client";
import {
  type DeadLetter,
  type DeadLetterRange,
  parseDeadLetter,
  readRange,
  readRanges,
  type StoredRecord,
  withResolvedOffsets,
} from "@samsa/client/internals";
import { StartError } from "../calling/start-error.ts";
import { listTopicsIncluding, selectRequestedTopics } from "../cluster-command/topic-names.ts";
import type { Terminal } from "../terminal/terminal.ts";

export interface SelectionOptions {
  readonly error?: string;
  readonly group?: string;
  readonly origin?: string;
  readonly resolved?: true;
}

export interface ReadLetter {
  /** `PARTITION:OFFSET` in the dead letter topic. */
  readonly id: string;
  readonly record: StoredRecord;
  /** Undefined if the record lacks the headers of a dead letter. */
  readonly letter: DeadLetter | undefined;
  readonly isResolved: boolean;
  readonly isSelected: boolean;
}

export class DeadLetterSelection {
  readonly #kafka: Kafka;
  readonly #options: SelectionOptions;
  readonly #ids: ReadonlySet<string>;
  readonly #missingIds: Set<string>;
  /** The number of letters that are left out only because they are resolved. */
  alreadyResolved = 0;

  /** Throws `StartError` for an invalid id. */
  constructor(kafka: Kafka, ids: readonly string[], options: SelectionOptions) {
    const invalid = ids.find((id) => !/^\d+:\d+$/.test(id));
    if (invalid !== undefined) throw new StartError(`${invalid} is no id of a dead letter; expected PARTITION:OFFSET.`);
    this.#kafka = kafka;
    this.#options = options;
    this.#ids = new Set(ids);
    this.#missingIds = new Set(ids);
  }

  /** The ends are fixed now, so a record that fails again is not read twice. Rejects if the topic does not exist. */
  async readRanges(topic: string): Promise<DeadLetterRange[]> {
    const admin = this.#kafka.admin();
    const ranges = await readRanges(admin, topic, { isolation: "read_committed" });
    if (ranges.length > 0) return withResolvedOffsets(this.#kafka, ranges);
    selectRequestedTopics(await listTopicsIncluding(admin, [topic]), [topic]);
    throw new StartError(`Topic ${topic} does not exist.`);
  }

  /** Yields all records of the partition, in batches of at most 500 records or about 1 MiB. */
  async *read(range: DeadLetterRange): AsyncGenerator<readonly ReadLetter[]> {
    for await (const records of readRange(this.#kafka, range))
      yield records.map((record) => {
        const id = `${record.partition}:${record.offset}`;
        const letter = parseDeadLetter(record.headerList);
        const isResolved = range.resolved.has(record.offset);
        const matches = this.#matches(id, letter);
        const isSelected = matches && (!isResolved || this.#options.resolved === true);
        if (matches && !isSelected) this.alreadyResolved++;
        this.#missingIds.delete(id);
        return { id, record, letter, isResolved, isSelected };
      });
  }

  /** Call it when all partitions are read. */
  printMissingIds(terminal: Terminal, topic: string): void {
    for (const id of this.#missingIds) terminal.writeError(`Topic ${topic} has no dead letter ${id}.`);
  }

  #matches(id: string, letter: DeadLetter | undefined): boolean {
    const { error, group, origin } = this.#options;
    return (
      (this.#ids.size === 0 || this.#ids.has(id)) &&
      (error === undefined || letter?.error.includes(error) === true) &&
      (group === undefined || letter?.group === group) &&
      (origin === undefined || letter?.origin.topic === origin)
    );
  }
}

export const countLetters = (count: number): string => `${count} dead letter${count === 1 ? "" : "s"}`;
