/**
 * Transactions with refused requests, or with responses that are lost after the work was done. In every case readers
 * see the outcome that the caller got, and the next transaction contains only its own records.
 */
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { Kafka, KafkaError, type KafkaErrorCode, type Producer, text } from "@samsa/client";
import { createSimulation } from "@samsa/env/simulated";
import { type ErrorName, errorCode } from "@samsa/protocol";
import { PendingPromises } from "../pending.ts";
import { SimulatedNode } from "../simulated-node.ts";

type Lost = "request lost" | "answer lost";

interface Case {
  readonly api: string;
  /** What happens to the request: it is refused with this error, or its response is lost. */
  readonly fault: Lost | ErrorName;
  /** How often this happens; once by default. */
  readonly times?: number;
  /** The error with which the transaction fails; if omitted, it is committed. */
  readonly fails?: KafkaErrorCode;
  /** Whether the producer cannot be used any more. */
  readonly isFinal?: boolean;
}

const closed = { code: "INVALID_TXN_STATE", message: "the transaction is over" };
const forEver = Number.POSITIVE_INFINITY;

/** Temporary errors, after which the request is retried, as in Java's `TransactionManager`. */
const passing: readonly (Lost | ErrorName)[] = [
  "request lost",
  "answer lost",
  "COORDINATOR_LOAD_IN_PROGRESS",
  "COORDINATOR_NOT_AVAILABLE",
  "NOT_COORDINATOR",
];
const refusing: readonly ErrorName[] = ["INVALID_PRODUCER_ID_MAPPING", "TRANSACTION_ABORTABLE", "INVALID_TXN_STATE"];
const ofOldEpoch: readonly ErrorName[] = ["PRODUCER_FENCED", "INVALID_PRODUCER_EPOCH"];

/** Requests that add partitions or offsets: whether the producer is fenced is only known when the transaction ends. */
function casesOfAdding(api: string, refusal: ErrorName): Case[] {
  return [
    ...passing.map((fault) => ({ api, fault })),
    ...[...refusing, ...ofOldEpoch, refusal].map((fault) => ({ api, fault, times: forEver, fails: fault })),
  ];
}

const casesOfEnding: readonly Case[] = [
  ...[...passing, "CONCURRENT_TRANSACTIONS" as const].map((fault) => ({ api: "EndTxn", fault })),
  ...refusing.map((fault) => ({ api: "EndTxn", fault, fails: fault })),
];

/** The cases by the cluster's `transaction.version`. */
const cases = {
  2: [
    ...casesOfAdding("TxnOffsetCommit", "GROUP_AUTHORIZATION_FAILED"),
    ...casesOfEnding,
    ...ofOldEpoch.map((fault): Case => ({ api: "EndTxn", fault, fails: "PRODUCER_FENCED", isFinal: true })),
  ],
  1: [
    ...casesOfAdding("AddPartitionsToTxn", "TOPIC_AUTHORIZATION_FAILED"),
    ...casesOfAdding("AddOffsetsToTxn", "GROUP_AUTHORIZATION_FAILED"),
    ...casesOfAdding("TxnOffsetCommit", "GROUP_AUTHORIZATION_FAILED"),
    ...casesOfEnding,
  ],
};

/** Applies the case's fault to the client's requests of one API. */
function disturb(kafka: Kafka, { api, fault, times = 1 }: Case): () => void {
  const { cluster } = kafka;
  const send = cluster.send.bind(cluster);
  let left = times;
  cluster.send = async (target, sent, messageOf, options) => {
    if (sent.request.name !== `${api}Request` || left === 0) return send(target, sent, messageOf, options);
    left--;
    if (fault === "answer lost") await send(target, sent, messageOf, options);
    if (fault === "answer lost" || fault === "request lost") throw new KafkaError("CONNECTION_FAILED", fault);
    // Throws before the client reads the response, which has the same effect as an error code in it.
    throw KafkaError.ofCode(errorCode[fault], api);
  };
  return () => {
    cluster.send = send;
  };
}

/** All tests share one node, with the client on another host. */
const simulation = createSimulation({ seed: 1 });
const node = new SimulatedNode(simulation, {
  host: "node",
  directories: ["/data"],
  pending: new PendingPromises(),
  settings: {
    "offsets.topic.num.partitions": "1",
    "transaction.state.log.num.partitions": "1",
    "transaction.abort.timed.out.transaction.cleanup.interval.ms": "1000",
  },
});
const { clock } = simulation.world("client");
const topic = "transfers";
let kafka: Kafka;

function play<Result>(playing: Promise<Result>): Promise<Result> {
  return simulation.settle(playing, { eventsMax: 5_000_000 });
}

function connect(host: string): Kafka {
  const { host: name, port } = node.address;
  return new Kafka({ brokers: `${name}:${port}`, world: simulation.world(host), requestTimeoutMs: 2000 });
}

function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => void clock.setTimer(ms, resolve));
}

before(() =>
  play(
    (async () => {
      await node.format();
      await node.start();
      const administrator = connect("client");
      const [made] = await administrator.admin().topics.create([{ name: topic, partitions: 2 }]);
      assert.equal(made?.error, undefined);
      await administrator.close();
    })(),
  ),
);

after(() => play(node.stop()));

/** Returns the values in the first partition that readers of committed records have got since the last call. */
async function newlyCommitted(): Promise<string[]> {
  const last = `the last one at ${simulation.nowMs}`;
  await kafka.producer().send(topic, { value: last, partition: 0 });
  const values: string[] = [];
  const consumer = kafka.consumer({ topics: topic, group: "auditor", from: "earliest", value: text });
  for await (const record of consumer) {
    if (record.partition === 0) values.push(record.value);
    if (record.value !== last) continue;
    await consumer.commit(record);
    break;
  }
  await consumer.close();
  return values.slice(0, -1);
}

type TextProducer = Producer<Uint8Array | string | null, string>;
type Outcome = "committed" | KafkaErrorCode;

function outcomeOf(transaction: Promise<unknown>): Promise<Outcome> {
  return transaction.then(
    () => "committed",
    (error: unknown) => {
      assert(KafkaError.is(error), String(error));
      return error.code;
    },
  );
}

/** Sends one value in a transaction, and waits before the transaction ends. */
function writeOnce(
  producer: TextProducer,
  value: string,
  { workMs = 0, ...options }: { readonly workMs?: number; readonly timeoutMs?: number } = {},
): Promise<Outcome> {
  const work = async (transaction: Pick<TextProducer, "send">): Promise<void> => {
    transaction.send(topic, { value, partition: 0 });
    if (workMs > 0) await sleep(workMs);
  };
  return outcomeOf(producer.transaction(work, options));
}

for (const level of [2, 1] as const) {
  describe(`transactions with transaction.version ${level}`, () => {
    before(() => play(connectAt(level)));
    after(() => play(kafka.close()));

    test("records of an abandoned transaction are not sent with the next transaction", () =>
      play(
        (async () => {
          const producer = kafka.producer({ transactionalId: `given up ${level}`, value: text });
          assert.equal(await writeOnce(producer, "first"), "committed");
          simulation.network.partition("client", "node");
          for (const value of ["lost", "lost again"])
            assert.equal(await writeOnce(producer, value, { timeoutMs: 3000 }), "TIMED_OUT");
          simulation.network.healAll();
          assert.equal(await writeOnce(producer, "second"), "committed");
          assert.deepEqual(await newlyCommitted(), ["first", "second"]);
        })(),
      ));

    test("a transaction whose EndTxn response is lost is reported as committed if the broker has committed it", () =>
      play(
        (async () => {
          const client = connect("client");
          const producer = client.producer({
            transactionalId: `unheard ${level}`,
            value: text,
            deliveryTimeoutMs: 1000,
          });
          const restore = disturb(client, { api: "EndTxn", fault: "answer lost", times: forEver });
          void sleep(1100).then(restore);
          assert.equal(await writeOnce(producer, "unheard"), "committed");
          assert.deepEqual(await newlyCommitted(), ["unheard"]);
          await client.close();
        })(),
      ));

    test("only transactionTimeoutMs limits a transaction's duration, and the next transaction succeeds after a timeout", () =>
      play(
        (async () => {
          const options = {
            transactionalId: `slow ${level}`,
            value: text,
            deliveryTimeoutMs: 500,
            transactionTimeoutMs: 5000,
          };
          const producer = kafka.producer(options);
          assert.equal(await writeOnce(producer, "slow", { workMs: 3000 }), "committed");
          assert.equal(await writeOnce(producer, "too slow", { workMs: 8000 }), "INVALID_TXN_STATE");
          assert.equal(await writeOnce(producer, "quick"), "committed");
          assert.deepEqual(await newlyCommitted(), ["slow", "quick"]);
        })(),
      ));

    test("a producer that is fenced by another producer with the same transactional id can never write again", () =>
      play(
        (async () => {
          const [old, next] = [1, 2].map(() => kafka.producer({ transactionalId: `taken over ${level}`, value: text }));
          assert(old !== undefined && next !== undefined);
          const outcomes: Outcome[] = [];
          for (const producer of [old, next, old, old, next, old]) outcomes.push(await writeOnce(producer, "a"));
          const fenced = "PRODUCER_FENCED";
          assert.deepEqual(outcomes, ["committed", "committed", fenced, fenced, "committed", fenced]);
          assert.equal((await newlyCommitted()).length, 3);
        })(),
      ));

    test("a producer whose transaction timed out cannot write after another producer has started", () =>
      play(
        (async () => {
          const options = { transactionalId: `asleep ${level}`, value: text, transactionTimeoutMs: 2000 };
          const asleep = kafka.producer(options);
          const late = writeOnce(asleep, "late", { workMs: 8000 });
          await sleep(5000);
          assert.equal(await writeOnce(kafka.producer(options), "in time"), "committed");
          assert.deepEqual([await late, await writeOnce(asleep, "again")], ["PRODUCER_FENCED", "PRODUCER_FENCED"]);
          assert.deepEqual(await newlyCommitted(), ["in time"]);
        })(),
      ));

    test("a rejected record fails the transaction, also if the application catches its error", () =>
      play(
        (async () => {
          const producer = kafka.producer({ transactionalId: `refused ${level}`, value: text });
          const writing = producer.transaction(async (transaction) => {
            transaction.send(topic, { value: "in vain", partition: 0 });
            await transaction.send(topic, { value: "nowhere", partition: 17 }).catch(() => {});
          });
          assert.equal(await outcomeOf(writing), "BAD_OPTION");
          assert.deepEqual(await newlyCommitted(), []);
        })(),
      ));

    test("a nested transaction of the same producer is rejected, and a concurrent transaction waits", () =>
      play(
        (async () => {
          const producer = kafka.producer({ transactionalId: `nested ${level}`, value: text });
          const inner: Promise<Outcome>[] = [];
          const outer = producer.transaction(async () => {
            inner.push(writeOnce(producer, "inner"));
            await inner[0];
          });
          const beside = writeOnce(producer, "beside");
          assert.deepEqual([await outcomeOf(outer), await beside], ["committed", "committed"]);
          assert.deepEqual(await Promise.all(inner), ["INVALID_TXN_STATE"]);
          assert.deepEqual(await newlyCommitted(), ["beside"]);
        })(),
      ));

    test("closing a client aborts its open transaction, so consumers need not wait", () =>
      play(
        (async () => {
          const service = connect("client");
          const producer = service.producer({ transactionalId: `closed ${level}`, value: text });
          const open = producer.transaction(async (transaction) => {
            await transaction.send(topic, { value: "in vain", partition: 0 });
            await sleep(3000);
            await assert.rejects(transaction.send(topic, { value: "too late", partition: 0 }), closed);
          });
          const waiting = producer.transaction(() => assert.fail("it never begins"));
          const outcomes = Promise.all([outcomeOf(open), outcomeOf(waiting)]);
          await sleep(500);
          const startedMs = simulation.nowMs;
          await service.close();
          assert(simulation.nowMs - startedMs < 1000, `it took ${simulation.nowMs - startedMs} ms`);
          const [ended] = await kafka.admin().transactions.describe([`closed ${level}`]);
          assert.equal(ended?.state, "CompleteAbort");
          assert.deepEqual(await newlyCommitted(), []);
          assert.deepEqual(await outcomes, ["CLOSED", "CLOSED"]);
        })(),
      ));

    test("a value of the wrong type fails the transaction, also if its send is not awaited", () =>
      play(
        (async () => {
          const producer = kafka.producer({ transactionalId: `wrong ${level}`, value: text });
          const writing = producer.transaction((transaction) => {
            transaction.send(topic, { value: "in vain", partition: 0 });
            transaction.send(topic, { value: {} as string, partition: 0 });
          });
          assert.equal(await outcomeOf(writing), "BAD_VALUE");
          assert.deepEqual(await newlyCommitted(), []);
        })(),
      ));

    test("a transaction begins soon after the markers of the previous transaction are written", () =>
      play(
        (async () => {
          const retrying = connect("client");
          const producer = retrying.producer({ transactionalId: `hurried ${level}`, value: text });
          await writeOnce(producer, "first");
          const api = level === 1 ? "AddPartitionsToTxn" : "EndTxn";
          const restore = disturb(retrying, { api, fault: "CONCURRENT_TRANSACTIONS" });
          const startedMs = simulation.nowMs;
          assert.equal(await writeOnce(producer, "second"), "committed");
          assert(simulation.nowMs - startedMs < 50, `it took ${simulation.nowMs - startedMs} ms`);
          restore();
          await retrying.close();
          assert.deepEqual(await newlyCommitted(), ["first", "second"]);
        })(),
      ));

    test("a transaction's reported outcome matches the log, whichever requests are rejected or lost", () =>
      play(compareOutcomes(cases[level])));
  });
}

/** The client learns the feature level with its first connection. */
async function connectAt(level: number): Promise<void> {
  const administrator = connect("client");
  const feature = { name: "transaction.version", level, change: "downgrade" as const };
  if (level < 2) assert.equal((await administrator.admin().cluster.updateFeatures([feature]))[0]?.error, undefined);
  await administrator.close();
  kafka = connect("client");
}

async function compareOutcomes(all: readonly Case[]): Promise<void> {
  const disturbed = connect("disturbed client");
  const expected: string[] = [];
  for (const each of all) {
    const what = `${each.api}: ${each.fault} of ${all.length}`;
    const producer = disturbed.producer({ transactionalId: what, value: text });
    const write = async (number: number, outcome: Outcome): Promise<void> => {
      const writing = producer.transaction(async (transaction) => {
        for (const partition of [0, 1]) transaction.send(topic, { value: `${what} ${number}`, partition });
        const group = { groupId: what, memberId: "", instanceId: null, generation: -1 };
        await transaction.commitOffsets(group, [{ topic, partition: 0, offset: number }]);
      });
      assert.equal(await outcomeOf(writing), outcome, `${what} ${number}`);
      if (outcome === "committed") expected.push(`${what} ${number}`);
    };
    await write(1, "committed");
    const startedMs = simulation.nowMs;
    const restore = disturb(disturbed, each);
    await write(2, each.fails ?? "committed");
    restore();
    assert(simulation.nowMs - startedMs < 1000, `${what} took ${simulation.nowMs - startedMs} ms`);
    await write(3, each.isFinal === true ? "PRODUCER_FENCED" : "committed");
    // Acts as the producer that has taken over.
    if (each.isFinal === true) await kafka.admin().transactions.fence(what);
    const [committed] = await kafka.admin().groups.offsets(what);
    assert.equal(`${what} ${committed?.offset}`, expected.at(-1));
  }
  await disturbed.close();
  assert.deepEqual(await newlyCommitted(), expected);
}
