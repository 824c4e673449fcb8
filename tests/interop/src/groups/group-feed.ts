/**
 * Produces records for a group under test: the next record is sent to a partition when the previous one was consumed,
 * so that a partition without an owner is noticed.
 */
import assert from "node:assert/strict";
import { buildRecordBatch } from "@samsa/protocol/records";
import { openRawConnection } from "../requests/raw-connection.ts";
import { produce } from "../requests/raw-log-requests.ts";
import type { Member, MemberGroup } from "./group-members.ts";

/** The number of partitions of the topic. */
export const partitions = 6;

/** Sends one record to each partition at a time, the next when a member has consumed it. */
export class PacedProducer {
  readonly #bootstrap: string;
  readonly #topic: string;
  readonly #group: MemberGroup;
  #isOver = false;
  #fed: Promise<void> = Promise.resolve();
  /** The number of records that were sent to each partition. */
  count = 0;

  constructor(bootstrap: string, topic: string, group: MemberGroup) {
    this.#bootstrap = bootstrap;
    this.#topic = topic;
    this.#group = group;
  }

  async round(): Promise<void> {
    const offset = this.count++;
    const records = buildRecordBatch({ records: [{ timestamp: Date.now(), key: null, value: Buffer.from("v") }] });
    const connection = await openRawConnection(this.#bootstrap);
    for (let partition = 0; partition < partitions; partition++)
      assert.equal(await produce(connection, this.#topic, records, partition), offset);
    connection.close();
  }

  /** Sends a record to each partition, and waits until all of them are consumed. */
  async pass(): Promise<void> {
    const offset = this.count;
    await this.round();
    const taken = () => everyPartition((partition) => this.#group.hasTaken(partition, offset));
    await this.#group.until(`the records at ${offset} are taken`, taken);
  }

  async #goOn(): Promise<void> {
    while (!this.#isOver) await this.pass();
  }

  start(): void {
    this.#isOver = false;
    this.#fed = this.#goOn();
    // `stop` reports this error.
    this.#fed.catch(() => {});
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await this.#fed;
  }
}

function everyPartition(holds: (partition: number) => boolean): boolean {
  return Array.from({ length: partitions }, (_, partition) => partition).every(holds);
}

/** Whether each partition has one owner, and every member has partitions. */
export function arePartitionsDistributed(members: readonly Member[]): boolean {
  const owned = members.flatMap((member) => member.owned);
  return (
    owned.length === partitions &&
    everyPartition((partition) => owned.includes(partition)) &&
    members.every((member) => member.owned.length > 0)
  );
}
