/** The end offsets of the topics that a whole task writes. After a few records, their acknowledgements spare two requests. */

import { type Cluster, Deadline, fetchHighWatermarks } from "@samsa/client/internals";
import type { Sending } from "../output/held-record.ts";

export interface TopicEndsWithId {
  readonly topicId: string;
  readonly ends: readonly number[];
}

/** Each costs a promise. */
const recordsMax = 100;
const timeoutMs = 30_000;

export class OutputEnds {
  readonly #cluster: Cluster;
  /** The last result for each topic, with the records since then, unless they are too many. */
  readonly #last = new Map<string, TopicEndsWithId & { readonly records: Sending[] }>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  readonly sent = (topic: string, record: Sending): void => {
    if ((this.#last.get(topic)?.records.push(record) ?? 0) > recordsMax) this.#last.delete(topic);
  };

  /** The records must be flushed. */
  async of(topic: string): Promise<TopicEndsWithId> {
    const found = (await this.#acknowledged(topic)) ?? (await this.#fetch(topic));
    this.#last.set(topic, { ...found, records: [] });
    return found;
  }

  forget(topic: string): void {
    this.#last.delete(topic);
  }

  /** Returns undefined if a record is lost, or the topic has changed in another way. */
  async #acknowledged(topic: string): Promise<TopicEndsWithId | undefined> {
    const [last, current] = [this.#last.get(topic), this.#cluster.metadata.topics.get(topic)];
    if (last === undefined || current?.id !== last.topicId || current.partitions.length !== last.ends.length)
      return undefined;
    const records = await Promise.all(last.records).catch(() => undefined);
    const ends = [...last.ends];
    for (const { partition, offset } of records ?? []) {
      if (offset < (ends[partition] ?? Number.POSITIVE_INFINITY)) return undefined;
      ends[partition] = offset + 1;
    }
    return records && { topicId: last.topicId, ends };
  }

  async #fetch(topic: string): Promise<TopicEndsWithId> {
    const deadline = new Deadline(this.#cluster.world.clock, timeoutMs);
    const ends = await fetchHighWatermarks(this.#cluster, [topic], deadline);
    return { topicId: (await this.#cluster.topic(topic, deadline)).id, ends: ends.get(topic) ?? [] };
  }
}
