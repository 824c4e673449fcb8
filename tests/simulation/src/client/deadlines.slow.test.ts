/** Calls end at their signal and their timeout, and `kafka.close()` lets handlers finish. In virtual time. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { type Kafka, silentLogger, text } from "@samsa/client";
import { numbers, OneNode } from "./one-node.ts";

const scene = new OneNode({ "share.coordinator.state.topic.num.partitions": "1", "connections.max.idle.ms": "600000" });
const { node, simulation, sleep, until } = scene;

before(async () => {
  await scene.start();
  await scene.play(() => scene.createTopic("orders", 100, { configs: { "retention.ms": "-1" } }));
});
after(() => scene.stop());

test("kafka.close() lets handlers use queues, tables and transactions, so deploys lose and repeat nothing", () =>
  scene.play(async () => {
    await scene.createTopic("bills", 0, { configs: { "retention.ms": "-1" } });
    const done: string[] = [];
    while (done.length < 100) {
      const kafka = scene.connect({ logger: silentLogger });
      const [mails, producer, bills] = [
        kafka.queue("deploys"),
        kafka.producer({ transactionalId: "bills" }),
        await kafka.table("bills"),
      ];
      const running = kafka
        .consumer({ group: "deploys", topics: "orders", from: "earliest", value: text })
        .run(async ({ value }) => {
          await sleep(200);
          await mails.add(value);
          await bills.reached(
            await producer.transaction((transaction) => transaction.send("bills", { key: value, value })),
          );
          done.push(value);
        });
      const goal = Math.min(100, done.length + 15);
      await until("progress", () => done.length >= goal);
      await Promise.all([kafka.close(), running]);
    }
    assert.deepEqual(done.sort(), numbers(0, 100).sort());
    assert.equal((await scene.kafka.queue("deploys").counts()).pending, 100);
  }));

test("kafka.close() lets the handlers and loops of consumers without a group write their results", () =>
  scene.play(async () => {
    const kafka = scene.connect({ logger: silentLogger });
    const mails = kafka.queue("no-group");
    await mails.add("first");
    const options = { topics: "orders", from: "earliest" } as const;
    const started: string[] = [];
    const closing = Promise.withResolvers<void>();
    const handle = async (name: string): Promise<void> => {
      started.push(name);
      await closing.promise;
      await sleep(500);
      await mails.add(name);
    };
    const running = kafka.consumer(options).run(() => handle("run"));
    const looping = (async (): Promise<void> => {
      for await (const _record of kafka.consumer(options)) await handle("loop");
    })();
    await until("both have a record", () => new Set(started).size === 2);
    closing.resolve();
    await Promise.all([kafka.close(), running, looping]);
    assert.equal((await scene.kafka.queue("no-group").counts()).pending, 1 + started.length);
  }));

test("a hanging loop without a group delays kafka.close() by a second, and only if the client can write", () =>
  scene.play(async () => {
    for (const canWrite of [false, true]) {
      const kafka = scene.connect({ logger: silentLogger });
      if (canWrite) kafka.producer();
      await kafka.consumer({ topics: "orders", from: "earliest" })[Symbol.asyncIterator]().next();
      const { clock } = kafka.cluster.world;
      const startMs = clock.monotonicMs();
      await kafka.close();
      assert.equal(Math.round((clock.monotonicMs() - startMs) / 1000), canWrite ? 1 : 0);
    }
  }));

test("a record whose handler outlasts the timeout of kafka.close() is not skipped", () =>
  scene.play(async () => {
    const kafka = scene.connect({ logger: silentLogger });
    const mails = kafka.queue("deploys");
    const started = Promise.withResolvers<void>();
    const running = kafka
      .consumer({ group: "late", topics: "orders", from: "earliest", onBadRecord: "skip" })
      .run(async () => {
        started.resolve();
        await sleep(1001);
        await mails.add("x");
      });
    await started.promise;
    await Promise.all([kafka.close({ timeoutMs: 1000 }), running]);
    assert.equal((await scene.kafka.admin().groups.offsets("late"))[0]?.offset ?? 0, 0);
  }));

test("a second kafka.close() does not cut off the records that the first one sends", () =>
  scene.play(async () => {
    const kafka = scene.connect();
    const [{ offset }] = await Promise.all([
      kafka.producer().send("orders", { value: "x" }),
      kafka.close(),
      kafka.close(),
    ]);
    assert.equal(offset, 100);
  }));

type Call = (options: { readonly timeoutMs?: number; readonly signal?: AbortSignal }) => Promise<unknown>;

/** Everything is used once, so that it has its metadata. The handlers never end. */
async function prepareCalls(
  kafka: Kafka,
  name: string,
): Promise<{ calls: Record<string, Call>; closes: Record<string, Call> }> {
  const record = { value: "x" };
  const [producer, queue, table] = [kafka.producer(), kafka.queue(name), await kafka.table("orders")];
  const [first, second] = [
    kafka.producer({ transactionalId: `${name}-1` }),
    kafka.producer({ transactionalId: `${name}-2` }),
  ];
  const consumer = kafka.consumer({ group: `${name}-readers`, topics: "orders", from: "earliest" });
  const shared = kafka.shareConsumer({ group: `${name}-sharers`, topics: "orders" });
  const started = new Set<string>();
  const hang = (who: string) => () => new Promise(() => started.add(who));
  void Promise.allSettled([
    consumer.run(hang("consumer")),
    shared.run(hang("shared")),
    queue.work(hang("job")),
    second.transaction(hang("transaction")),
  ]);
  await queue.add("x");
  await first.transaction((transaction) => transaction.send("orders", record));
  for (; started.size < 4; await sleep(500)) await producer.send("orders", record);
  return {
    calls: {
      send: (options) => producer.send("orders", record, options),
      "send of a list": (options) => producer.send("orders", [record, record], options),
      flush: (options) => producer.flush(options),
      transaction: (options) => first.transaction((transaction) => transaction.send("orders", record), options),
      "waiting transaction": (options) => second.transaction(() => {}, options),
      add: (options) => queue.add("x", options),
      "first add": (options) => kafka.queue("new").add("x", options),
      counts: (options) => queue.counts(options),
      redrive: (options) => queue.redrive(options),
      empty: (options) => queue.empty(options),
      commit: (options) => consumer.commit(undefined, options),
      seek: (options) => consumer.seek({ topic: "orders", partition: 0, timestamp: 1 }, options),
      table: (options) => kafka.table("orders", options),
      "table.caughtUp": (options) => table.caughtUp(options),
      "groups.caughtUp": (options) => kafka.admin().groups.caughtUp(name, options),
    },
    closes: Object.fromEntries(
      Object.entries({ producer, consumer, shared, queue, kafka }).map(([part, each]): [string, Call] => [
        part,
        (options) => each.close(options),
      ]),
    ),
  };
}

for (const limit of ["timeout", "abort", "earlier-abort"])
  test(`in an outage each call ends at its ${limit}`, () =>
    scene.play(async () => {
      const { calls, closes } = await prepareCalls(scene.connect({ logger: silentLogger }), limit);
      await node.stop();
      const findLate = async (all: Record<string, Call>, withinMs: number, code?: string): Promise<string[]> => {
        const caller = new AbortController();
        if (limit === "earlier-abort") caller.abort();
        simulation.world("client").clock.setTimer(1000, () => caller.abort());
        const results = Object.entries(all).map(async ([name, call]) => {
          const ending = call(limit === "timeout" ? { timeoutMs: 1000 } : { signal: caller.signal }).catch(
            (error) => error.code,
          );
          const result = await Promise.race([ending, sleep(withinMs).then(() => "waits")]);
          return result === "waits" || (code ?? result) !== result ? `${name}: ${result}` : [];
        });
        return (await Promise.all(results)).flat();
      };
      const late = [
        ...(await findLate(calls, 2100, limit === "timeout" ? "TIMED_OUT" : "ABORTED")),
        ...(await findLate(closes, 8100)),
      ];
      await node.start();
      assert.deepEqual(late, []);
    }));
