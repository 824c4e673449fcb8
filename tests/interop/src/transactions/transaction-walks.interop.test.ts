/**
 * Random walks through a transactional id: producers of old and new clients begin, go on, add partitions, write, commit
 * and abort, each as who it is or as one that was there before. After each step the response and the transaction are
 * what they are at Apache Kafka.
 *
 * `SAMSA_SEED` is the first walk's (a failure names its own), `SAMSA_WALKS` specifies how many.
 */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { testSeed } from "@samsa/env/seeds";
import { decodeMessage, type Encodable, type ErrorName, errorByCode, type MessageCodec } from "@samsa/protocol";
import { addPartitionsToTxnRequest } from "@samsa/protocol/messages/add-partitions-to-txn-request";
import { addPartitionsToTxnResponse } from "@samsa/protocol/messages/add-partitions-to-txn-response";
import { describeTransactionsRequest } from "@samsa/protocol/messages/describe-transactions-request";
import { describeTransactionsResponse } from "@samsa/protocol/messages/describe-transactions-response";
import { endTxnRequest } from "@samsa/protocol/messages/end-txn-request";
import { endTxnResponse } from "@samsa/protocol/messages/end-txn-response";
import { initProducerIdRequest } from "@samsa/protocol/messages/init-producer-id-request";
import { initProducerIdResponse } from "@samsa/protocol/messages/init-producer-id-response";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { buildRecordBatch } from "@samsa/protocol/records";
import { createTopics } from "../requests/admin.ts";
import type { Producer } from "../requests/raw-case.ts";
import { openRawConnection, type RawConnection } from "../requests/raw-connection.ts";
import { findCoordinator } from "../requests/raw-coordinators.ts";
import { type NodeSetup, type RunningBroker, removeSetup, setUpNode, startBroker } from "../targets.ts";

const walks = Number(process.env.SAMSA_WALKS ?? 30);
const stepsPerWalk = 40;
const firstSeed = testSeed;
const topic = "walked";
const partitions = [0, 1, 2];
const pauseMs = 5;
/**
 * Temporary errors: a transaction is ending, or the coordinator is not available. Old producers get NOT_ENOUGH_REPLICAS
 * for them.
 */
const passing: ReadonlySet<ErrorName> = new Set([
  "CONCURRENT_TRANSACTIONS",
  "COORDINATOR_LOAD_IN_PROGRESS",
  "NOT_COORDINATOR",
  "NOT_ENOUGH_REPLICAS",
]);

interface Side {
  readonly setup: NodeSetup;
  readonly broker: RunningBroker;
  readonly connection: RawConnection;
}

/** The comparable part of a response. */
interface Result {
  readonly error: ErrorName;
  readonly producer?: Producer;
}

let sides: Side[] = [];

before(async () => {
  for (const kind of ["samsa", "apache-kafka"] as const) {
    const setup = await setUpNode({ formatBy: kind });
    const broker = await startBroker(kind, setup);
    const connection = await openRawConnection(setup.bootstrap);
    sides.push({ setup, broker, connection });
    await createTopics(setup.bootstrap, [{ name: topic, partitions: partitions.length }]);
    await findCoordinator(connection, "transaction", "x");
  }
});

after(async () => {
  for (const { setup, broker, connection } of sides) {
    connection.close();
    await broker.stop();
    removeSetup(setup);
  }
  sides = [];
});

/** Retries while the error is temporary. */
async function send<Request, Response>(
  { connection }: Side,
  [request, response]: readonly [MessageCodec<Request>, MessageCodec<Response>],
  version: number,
  message: Encodable<Request>,
  codeOf: (response: Response) => number | undefined,
): Promise<Response & Result> {
  for (;;) {
    const reply = decodeMessage(response, version, await connection.request(request, version, message));
    const error = errorByCode(codeOf(reply) ?? -1).name;
    if (!passing.has(error)) return { ...reply, error };
    await sleep(pauseMs);
  }
}

const none: Producer = { producerId: -1, producerEpoch: -1 };

class Walk {
  readonly #id: string;
  readonly #steps: string[] = [];
  /** For each broker, all producers with their epochs, the newest last. */
  readonly #known: Producer[][] = [
    [
      { producerId: 999_999, producerEpoch: 0 },
      { producerId: 999_999, producerEpoch: 0 },
    ],
  ];
  /** Producer and partition → sequence number of its next record. */
  readonly #sequences = new Map<string, number>();
  #state: number;

  constructor(seed: number) {
    this.#id = `walk-${seed}`;
    this.#state = seed;
  }

  async go(): Promise<void> {
    await this.#begin();
    for (let step = 0; step < stepsPerWalk; step++) {
      await this.#step();
      const [ours, theirs] = await Promise.all(sides.map((side) => this.#describe(side)));
      assert.deepEqual(ours, theirs, this.#steps.join("\n"));
    }
  }

  #step(): Promise<void> {
    switch (this.#pick(["begin", "add", "add", "verify", "write", "write", "write", "end", "end"])) {
      case "begin":
        return this.#begin();
      case "add":
        return this.#add(this.#pick([1, 3, 4]), false);
      case "verify":
        return this.#add(5, true);
      case "write":
        return this.#write();
      default:
        return this.#end();
    }
  }

  async #begin(): Promise<void> {
    const version = this.#pick([3, 5]);
    const who = this.#chance(2) ? undefined : this.#someone();
    await this.#all(`begin/${version}`, who, async (side, producer) => {
      const message = { transactionalId: this.#id, transactionTimeoutMs: 60_000, ...producer };
      const codecs = [initProducerIdRequest, initProducerIdResponse] as const;
      return producerOf(await send(side, codecs, version, message, ({ errorCode }) => errorCode));
    });
  }

  async #add(version: number, verifyOnly: boolean): Promise<void> {
    const topics = [{ name: topic, partitions: partitions.filter(() => this.#chance(2)) }];
    if (topics[0]?.partitions.length === 0) return;
    await this.#all(`add/${version} ${verifyOnly} ${topics[0]?.partitions}`, this.#someone(), (side, producer) => {
      const message =
        version <= 3
          ? {
              v3AndBelowTransactionalId: this.#id,
              v3AndBelowProducerId: producer.producerId,
              v3AndBelowProducerEpoch: producer.producerEpoch,
              v3AndBelowTopics: topics,
            }
          : { transactions: [{ transactionalId: this.#id, ...producer, verifyOnly, topics }] };
      const codecs = [addPartitionsToTxnRequest, addPartitionsToTxnResponse] as const;
      return send(side, codecs, version, message, ({ resultsByTopicV3AndBelow, resultsByTransaction }) => {
        const [result] = version <= 3 ? resultsByTopicV3AndBelow : (resultsByTransaction[0]?.topicResults ?? []);
        // If some partitions are not in the transaction, their error is the result.
        return Math.max(...(result?.resultsByPartition ?? []).map((each) => each.partitionErrorCode));
      });
    });
  }

  async #write(): Promise<void> {
    const version = this.#pick([9, 11, 12]);
    const who = this.#someone();
    const index = this.#pick(partitions);
    const key = `${who} ${index}`;
    const baseSequence = this.#sequences.get(key) ?? 0;
    const { error } = await this.#all(`write/${version} ${index}`, who, (side, producer) => {
      const records = buildRecordBatch({
        ...{ ...producer, baseSequence, isTransactional: true },
        records: [{ timestamp: 1_700_000_000_000, key: null, value: Buffer.from("value") }],
      });
      const topicData = [{ name: topic, partitionData: [{ index, records }] }];
      const message = { transactionalId: this.#id, acks: -1, timeoutMs: 5000, topicData };
      const codecs = [produceRequest, produceResponse] as const;
      return send(side, codecs, version, message, (each) => each.responses[0]?.partitionResponses[0]?.errorCode);
    });
    if (error === "NONE") this.#sequences.set(key, baseSequence + 1);
  }

  async #end(): Promise<void> {
    const version = this.#pick([1, 4, 5, 5]);
    const committed = this.#chance(2);
    await this.#all(`end/${version} ${committed}`, this.#someone(), async (side, producer) => {
      const message = { transactionalId: this.#id, ...producer, committed };
      const ended = await send(side, [endTxnRequest, endTxnResponse], version, message, ({ errorCode }) => errorCode);
      return producerOf(ended);
    });
  }

  /** Runs the step on both brokers, each with its own producer, and compares the responses. */
  async #all(
    what: string,
    who: number | undefined,
    send: (side: Side, producer: Producer) => Promise<Result>,
  ): Promise<Result> {
    const results = await Promise.all(
      sides.map((side, at) => send(side, who === undefined ? none : (this.#known[who]?.[at] ?? none))),
    );
    const epochs = results.map(({ error, producer }) => ({ error, epoch: producer?.producerEpoch }));
    this.#steps.push(`${what} as ${who} -> ${JSON.stringify(epochs)}`);
    assert.deepEqual(epochs[0], epochs[1], this.#steps.join("\n"));
    const producers = results.flatMap(({ producer }) => producer ?? []);
    if (producers.length > 0) this.#known.push(producers);
    return { error: results[0]?.error ?? "UNKNOWN_SERVER_ERROR" };
  }

  async #describe(side: Side): Promise<unknown> {
    const codecs = [describeTransactionsRequest, describeTransactionsResponse] as const;
    for (;;) {
      const message = { transactionalIds: [this.#id] };
      const { transactionStates } = await send(side, codecs, 0, message, (all) => all.transactionStates[0]?.errorCode);
      const [state] = transactionStates;
      if (state?.transactionState.startsWith("Prepare") === true) {
        await sleep(pauseMs);
        continue;
      }
      const { transactionState, producerEpoch, topics = [] } = state ?? {};
      return { transactionState, producerEpoch, partitions: topics[0]?.partitions.toSorted() };
    }
  }

  /** Usually the newest producer. */
  #someone(): number {
    return this.#chance(4) ? this.#draw(this.#known.length) : this.#known.length - 1;
  }

  #pick<T>(items: readonly T[]): T {
    return items[this.#draw(items.length)] as T;
  }

  /** True once in `times` on average. */
  #chance(times: number): boolean {
    return this.#draw(times) === 0;
  }

  #draw(end: number): number {
    this.#state = (Math.imul(this.#state, 1_664_525) + 1_013_904_223) >>> 0;
    return (this.#state >>> 8) % end;
  }
}

function producerOf({
  error,
  producerId,
  producerEpoch,
}: {
  error: ErrorName;
  producerId: unknown;
  producerEpoch: number;
}): Result {
  return producerEpoch < 0 ? { error } : { error, producer: { producerId: Number(producerId), producerEpoch } };
}

for (let seed = firstSeed; seed < firstSeed + walks; seed++) {
  test(`random transaction requests get the same responses as on Apache Kafka (seed ${seed})`, () =>
    new Walk(seed).go());
}
