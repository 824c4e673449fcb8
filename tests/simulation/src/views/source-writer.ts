/** Writes the sources of random views, and remembers all records. The tables have boundaries, as those of a database. */
import assert from "node:assert/strict";
import type { Kafka, Producer } from "@samsa/client";
import {
  type SourceProgress,
  sourceProgressKeys,
  sourceProgressTopic,
  type TopicEnds,
  type TopicProgress,
} from "@samsa/client/internals";
import { openTestService, queryFinalRows, runStatements, type ViewCase, viewCaseSources } from "@samsa/sql/testing";

type Input = ViewCase["steps"][number][number];

export const boundariesTopic: string = sourceProgressTopic({ owner: "00000000", topicPrefix: "db" });
const tables = ["t", "u"];

export class SourceWriter {
  readonly #kafka: Kafka;
  readonly #producer: Producer<string | null, string | null>;
  readonly #records: (Input & { readonly offset: number })[] = [];
  /** The number of records at each boundary. */
  readonly #boundaries = [0];

  constructor(kafka: Kafka) {
    this.#kafka = kafka;
    this.#producer = kafka.producer({ transactionalId: "source" });
  }

  /** One transaction of Kafka. The database's transaction continues after it, unless it ends at a `boundary`. */
  async write(inputs: readonly Input[], ending: "boundary" | "commit" | "abort"): Promise<void> {
    const described = await this.#kafka.admin().topics.describe([boundariesTopic, ...tables]);
    const [progressTopicId = "", ...topicIds] = described.map(({ id }) => id);
    const completeMs = Math.floor(this.#kafka.cluster.world.clock.nowMs());
    const writing = this.#producer.transaction(async (transaction) => {
      for (const { topic, key, value, partition: any } of inputs) {
        // The tables begin with three partitions.
        const record = {
          key,
          value,
          partition: key === null || any >= 3 ? any : Number(key) % 3,
          timestamp: completeMs,
        };
        const { offset } = await transaction.send(topic, record);
        if (ending !== "abort") this.#records.push({ ...record, topic, offset });
      }
      if (ending === "abort") throw new Error("aborted");
      if (ending === "boundary") this.#boundaries.push(this.#records.length);
      let completeOffset = 0;
      for (const [index, topic] of tables.entries()) {
        const progress: TopicProgress = {
          topicId: topicIds[index] ?? "",
          written: this.#endsOf(topic, undefined),
          ends: this.#endsOf(topic, this.#boundaries.at(-1)),
        };
        const sent = await transaction.send(boundariesTopic, {
          key: sourceProgressKeys.topicPrefix + topic,
          value: JSON.stringify(progress),
        });
        if (ending === "boundary") completeOffset = sent.offset;
      }
      const source: SourceProgress = { version: 1, connector: "db", progressTopicId, completeMs, completeOffset };
      await transaction.send(boundariesTopic, { key: sourceProgressKeys.source, value: JSON.stringify(source) });
    });
    await (ending === "abort" ? assert.rejects(writing, /aborted/) : writing);
  }

  isBoundary(ends: TopicEnds): boolean {
    return this.#boundaries.some((count) =>
      this.#records.every(
        (record, index) => record.topic === "s" || !ends.has(record.topic) || isBefore(record, ends) === index < count,
      ),
    );
  }

  /** The rows of a one-off SELECT over the records before these ends, in JSON and sorted. */
  async resultAt(query: string, ends: TopicEnds | undefined): Promise<string[]> {
    const service = openTestService();
    runStatements(service, `${viewCaseSources} SET 'samsa.sql.dialect' = 'ksqldb';`);
    const bytesOf = (text: string | null): Buffer | null => (text === null ? null : Buffer.from(text));
    for (const { topic, key, value, timestamp } of this.#records.filter((record) => !ends || isBefore(record, ends)))
      service.write(topic, { key: bytesOf(key), value: bytesOf(value), timestamp });
    const { rows } = await queryFinalRows(service, `${query};`);
    return rows.map((row) => JSON.stringify(row)).sort();
  }

  /** The marker of a transaction follows its last record. */
  #endsOf(topic: string, count: number | undefined): number[] {
    const ends = [0, 0, 0];
    for (const record of this.#records.slice(0, count))
      if (record.topic === topic) ends[record.partition] = record.offset + 2;
    return ends;
  }
}

function isBefore({ topic, partition, offset }: Input & { readonly offset: number }, ends: TopicEnds): boolean {
  return offset < (ends.get(topic)?.[partition] ?? 0);
}
