/**
 * Keeps a serial column from reusing the numbers of deleted rows. The column continues above the highest number in its
 * rows, so after the row 9 is deleted, the next row would get 9 again. So before a statement removes a number, the lock
 * server *retires* it: it stores an upper bound in the status topic. An INSERT need not store anything, and a restart
 * of the server leaves no gap.
 */

import type { Kafka } from "@samsa/client";
import { type Deadline, fetchHighWatermarks } from "@samsa/client/internals";
import { messageOf } from "@samsa/env";
import { sqlStatusNames } from "@samsa/health/problems";
import type { StatusTopic } from "../../engine/status/status-topic.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { isPermanentRefusal } from "./fence-refusals.ts";
import type { TableFence } from "./table-fences.ts";
import { counterOf } from "./table-records.ts";

interface Entry {
  /**
   * The `since` of the column's counter. It changes if the counter restarts or the table is new, which voids the entry.
   */
  readonly since: number;
  readonly number: string;
}

export class RetiredNumbers {
  readonly #kafka: Kafka;
  readonly #status: StatusTopic;
  /**
   * The fences (a server's holds on a table) under which the status topic was read to its end. The entries of the
   * servers that held the table before are then known.
   */
  readonly #followed = new WeakSet<object>();

  constructor(kafka: Kafka, status: StatusTopic) {
    this.#kafka = kafka;
    this.#status = status;
  }

  /** Returns a number that no deleted row has exceeded. */
  async highest(
    source: DataSource,
    column: string,
    fence: TableFence | undefined,
    deadline: Deadline,
  ): Promise<bigint> {
    const holder = fence ?? source;
    if (!this.#followed.has(holder))
      // A server that may not use the topic has deleted no such row.
      await this.#catchUp(deadline).catch((error: unknown) => isPermanentRefusal(error) || Promise.reject(error));
    this.#followed.add(holder);
    return this.#boundOf(source, column);
  }

  #boundOf(source: DataSource, column: string): bigint {
    const { field, since } = counterOf(source, column);
    const entry = this.#status.entriesOf(subjectOf(source, field)).get(sqlStatusNames.retiredNumber) as
      | Entry
      | undefined;
    return entry?.since === since ? BigInt(entry.number) : 0n;
  }

  /** Raises the bound. It counts at once, and is durable after `stored`. */
  raise(source: DataSource, column: string, number: bigint): void {
    // Another statement can have raised the bound further since the caller has read it.
    if (number <= this.#boundOf(source, column)) return;
    const { field, since } = counterOf(source, column);
    const entry: Entry = { since, number: String(number) };
    this.#status.set(subjectOf(source, field), sqlStatusNames.retiredNumber, entry);
  }

  async stored(deadline: Deadline): Promise<void> {
    await deadline.within(this.#status.stored(), "it has not responded").catch((cause: unknown) => {
      const reason = `The serial numbers of deleted rows cannot be stored in ${this.#status.name}, so no row was written`;
      throw new Error(`${reason}: ${messageOf(cause)}`, { cause });
    });
  }

  async #catchUp(deadline: Deadline): Promise<void> {
    const { name } = this.#status;
    const failure = `The serial numbers of deleted rows were not read from ${name}`;
    await deadline.within(this.#status.load(), failure);
    const [end = 0] = (await fetchHighWatermarks(this.#kafka.cluster, [name], deadline)).get(name) ?? [];
    if (!(await this.#status.reached(end, deadline))) throw new Error(`${failure}.`);
  }
}

/** What the column's entry in the status topic is about. */
const subjectOf = ({ topic }: DataSource, field: string): string => `column ${topic} ${field}`;
