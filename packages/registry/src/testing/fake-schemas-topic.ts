/** `_schemas` in memory, with compaction on demand. */
import { KafkaError } from "@samsa/client";
import type { SchemasTopicRecord } from "../records/stored-record.ts";
import type { SchemasTopic } from "../storage/schemas-topic.ts";

interface ReadRecord extends SchemasTopicRecord {
  readonly offset: number;
}

export class FakeSchemasTopic {
  #records: ReadRecord[] = [];
  #end = 0;
  #writer: object | undefined;
  #wakes: (() => void)[] = [];
  /** Called before records are stored. If the response is lost, the writer does not know whether they were. */
  beforeAppend: () => "stored" | "lost" | "response lost" | Promise<"stored"> = () => "stored";

  get records(): readonly ReadRecord[] {
    return this.#records;
  }

  /** Appends records without checking the writer, like any other program. */
  add(records: readonly SchemasTopicRecord[]): number {
    for (const { key, value } of records) this.#records.push({ offset: this.#end++, key, value });
    for (const wake of this.#wakes.splice(0)) wake();
    return this.#end;
  }

  /** Keeps the last record of each key, and removes deletions. */
  compact(): void {
    const last = new Map(this.#records.map((record) => [record.key, record]));
    this.#records = this.#records.filter((record) => last.get(record.key) === record && record.value !== null);
  }

  connect(): SchemasTopic {
    const writer = {};
    const topic = this;
    const ends = async () => new Map([[0, topic.#end]]);
    return {
      name: "_schemas",
      open: ends,
      ends,
      async *read(signal) {
        for (let next = 0; !signal.aborted;) {
          const records = topic.#records.filter(({ offset }) => offset >= next);
          next = topic.#end;
          yield { partition: 0, records: records.map((record) => ({ ...record, partition: 0 })), nextOffset: next };
          if (next === topic.#end) await new Promise<void>((wake) => void topic.#wakes.push(wake));
        }
      },
      async takeOver() {
        topic.#writer = writer;
      },
      async append(records) {
        const outcome = await topic.beforeAppend();
        if (topic.#writer !== writer) throw new KafkaError("INVALID_PRODUCER_EPOCH", "another one writes");
        if (outcome !== "lost") topic.add(records);
        if (outcome !== "stored") throw new KafkaError("TIMED_OUT", "no response");
        return topic.#end;
      },
    };
  }
}
