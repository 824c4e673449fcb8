/**
 * For tests: producers that write to one partition of a cluster whatever happens to its brokers, and the result for
 * each record.
 */
import { type Clock, sleep } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import { buildControlBatch, buildRecordBatch } from "@samsa/protocol/records";
import type { ReplicationTestCluster } from "./test-cluster.ts";

export interface SentRecord {
  readonly key: string;
  readonly value: string;
  readonly offset: number;
  /** The id of the topic in which the record was committed. */
  readonly topicId: string;
  isAborted: boolean;
}

interface Position {
  readonly offset: number;
  readonly topicId: string;
}

/** The time limit for a write whose broker may have lost power. */
const responseTimeoutMs = 3000;
const refused: Position = { offset: -1, topicId: "" };

export class TestProducers {
  readonly sent: SentRecord[] = [];
  readonly #cluster: ReplicationTestCluster;
  readonly #keys: number;
  readonly #random: { integer(below: number): number };
  readonly #clock: Clock;
  readonly #running: Promise<void>[];
  #isOver = false;
  #count = 0;

  constructor(cluster: ReplicationTestCluster, keys: number) {
    const { random, clock } = cluster.simulation.world("writers");
    this.#cluster = cluster;
    this.#keys = keys;
    this.#random = random;
    this.#clock = clock;
    this.#running = [this.#writeTransactions(11), this.#writeTransactions(12), this.#writePlainly(21)];
  }

  /** Resolves when everything that was begun is committed. */
  async end(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#running);
  }

  async #writePlainly(producerId: number): Promise<void> {
    for (let sequence = 0; !this.#isOver;) {
      sequence += (await this.#write({ producerId, producerEpoch: 0, baseSequence: sequence })).length;
      await this.#pause(60);
    }
  }

  /** Each transaction has its own epoch. A third of them are aborted. */
  async #writeTransactions(producerId: number): Promise<void> {
    for (let producerEpoch = 0; !this.#isOver; producerEpoch++) {
      const written: SentRecord[] = [];
      for (let batches = 1 + this.#random.integer(3); batches > 0; batches--) {
        const position = { producerId, producerEpoch, baseSequence: written.length, isTransactional: true };
        written.push(...(await this.#write(position)));
        await this.#pause(100);
      }
      const isAborted = this.#random.integer(3) === 0;
      const marker = { type: isAborted ? "ABORT" : "COMMIT", message: { coordinatorEpoch: 1 } } as const;
      const batch = { producerId, producerEpoch, isTransactional: true, timestamp: this.#clock.nowMs() };
      await this.#commit(buildControlBatch({ ...batch, records: [marker] }), "coordinator");
      for (const record of written) record.isAborted = isAborted;
      await this.#pause(200);
    }
  }

  async #write(batch: Omit<Parameters<typeof buildRecordBatch>[0], "records">): Promise<SentRecord[]> {
    const records = Array.from({ length: 1 + this.#random.integer(4) }, () => ({
      key: `key ${this.#random.integer(this.#keys)}`,
      value: `value ${this.#count++}`,
    }));
    const timestamp = this.#clock.nowMs();
    const encoded = records.map(({ key, value }) => ({ timestamp, key: Buffer.from(key), value: Buffer.from(value) }));
    const { offset, topicId } = await this.#commit(buildRecordBatch({ ...batch, records: encoded }), "client");
    const sent = records.map((each, index) => ({ ...each, offset: offset + index, topicId, isAborted: false }));
    this.sent.push(...sent);
    return sent;
  }

  /** Retries until the records are committed. */
  async #commit(records: Buffer, origin: "client" | "coordinator"): Promise<Position> {
    for (;;) {
      const position = await this.#try(Buffer.from(records), origin);
      if (position !== refused) return position;
      await this.#pause(70);
    }
  }

  #try(records: Buffer, origin: "client" | "coordinator"): Promise<Position> {
    const partition = this.#cluster.brokers.get(this.#cluster.partition().leader)?.get();
    if (partition === undefined || partition.checkLeader(-1) !== errorCode.NONE) return Promise.resolve(refused);
    const { topicId } = partition;
    return new Promise((resolve) => {
      const timer = this.#clock.setTimer(responseTimeoutMs, () => resolve(refused));
      const responded = (error: number, offset: number): void => {
        timer.cancel();
        resolve(error === errorCode.NONE ? { offset, topicId } : refused);
      };
      partition.append({ records, owner: undefined, origin }, ({ error, baseOffset, lastOffset }) => {
        if (error === errorCode.NONE) partition.whenCommitted(lastOffset + 1, (code) => responded(code, baseOffset));
        else responded(error, -1);
      });
    });
  }

  #pause(msMax: number): Promise<void> {
    return sleep(this.#clock, this.#random.integer(msMax));
  }
}
