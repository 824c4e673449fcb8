/** Applications that `run` starts with the program's client. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { json, Kafka, silentLogger, text } from "@samsa/client";
import { startApplicationFixture } from "../../tools/application-fixture.ts";
import { Builder, run } from "../index.ts";

const { node, kafka: observer, directory: stateDirectory, createTopics } = await startApplicationFixture();
const newClient = (): Kafka => new Kafka({ brokers: node.bootstrapServers, logger: silentLogger });

function reading(topic: string): Builder {
  const builder = new Builder();
  builder.stream(observer.topic(topic, { value: json() })).forEach(() => {});
  return builder;
}

test("kafka.close closes the application after its consumers' handlers, and before the producers that its steps use", async () => {
  await createTopics({ orders: 1, receipts: 1 });
  const kafka = newClient();
  const [orders, receipts] = [kafka.topic("orders"), kafka.topic("receipts")];
  const [inStep, inHandler, closeCalled] = [
    Promise.withResolvers<void>(),
    Promise.withResolvers<void>(),
    Promise.withResolvers<void>(),
  ];
  const builder = new Builder();
  builder.stream(orders).process(() => ({
    process: () => inStep.resolve(),
    close: () => void receipts.send({ value: "book" }),
  }));
  const application = await run(builder, { applicationId: "shop", kafka, stateDirectory });
  let stateInHandler = "";
  const handling = orders.consumer({ group: "mails", from: "earliest" }).run(async () => {
    inHandler.resolve();
    await closeCalled.promise;
    await observer.admin().topics.list();
    stateInHandler = application.state;
  });
  await orders.send({ value: "book" });
  await Promise.all([inStep.promise, inHandler.promise, application.running()]);
  const closing = kafka.close();
  closeCalled.resolve();
  await Promise.all([closing, handling]);

  assert.deepEqual([stateInHandler, application.state], ["running", "closed"]);
  assert.partialDeepStrictEqual(await observer.admin().groups.offsets("shop"), [{ topic: "orders", offset: 1 }]);
  const sent = await observer.topic("receipts").table({ by: (value) => value, allowExpiry: true });
  assert.deepEqual([...sent.rows.keys()], ["book"]);
});

test("kafka.close lets a running asynchronous step finish, commits its record, and starts no further one", async () => {
  await createTopics({ payments: 1, confirmations: 1 });
  const kafka = newClient();
  const [inStep, closeCalled] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const builder = new Builder();
  builder.stream(kafka.topic("payments")).forEach(async (value) => {
    inStep.resolve();
    await closeCalled.promise;
    await observer.admin().topics.list();
    await kafka.topic("confirmations").send({ value });
  });
  await kafka.topic("payments").send([{ value: "first" }, { value: "second" }]);
  await run(builder, { applicationId: "paying", kafka, stateDirectory });
  await inStep.promise;
  const closing = kafka.close();
  closeCalled.resolve();
  await closing;

  assert.partialDeepStrictEqual(await observer.admin().groups.offsets("paying"), [{ topic: "payments", offset: 1 }]);
  const sent = await observer.topic("confirmations").table({ by: (value) => value, allowExpiry: true });
  assert.deepEqual([...sent.rows.keys()], ["first"]);
});

test("kafka.close aborts a step that does not finish in time, and with at-least-once commits the records before it", async () => {
  await createTopics({ lookups: 1 });
  const kafka = newClient();
  const inStep = Promise.withResolvers<AbortSignal>();
  const builder = new Builder();
  builder.stream(kafka.topic("lookups")).mapAsync(
    async (value, _key, { signal }) => {
      if (value === "quick") return value;
      inStep.resolve(signal);
      return new Promise<string>(() => {});
    },
    { concurrency: 1, value: text },
  );
  await kafka.topic("lookups").send(["quick", "endless"].map((value) => ({ key: "a", value })));
  await run(builder, { applicationId: "looking", kafka, stateDirectory, guarantee: "at-least-once" });
  const signal = await inStep.promise;
  await kafka.close({ timeoutMs: 4000 });

  assert(signal.aborted);
  assert.partialDeepStrictEqual(await observer.admin().groups.offsets("looking"), [{ topic: "lookups", offset: 1 }]);
});

test("an application that fails names onBadRecord, and leaves the program's client open", async () => {
  await createTopics({ broken: 1 });
  await using kafka = newClient();
  await kafka.topic("broken").send({ value: "{" });
  const application = await run(reading("broken"), { applicationId: "broken", kafka, stateDirectory });
  await assert.rejects(application.ended, {
    name: "StepError",
    message: /offset 0 of broken-0.*onBadRecord can skip the record/,
  });
  assert.equal((await kafka.topic("broken").send({ value: "1" })).offset, 1);
});

test("kafka.close aborts an application that waits for its topic, and run then refuses the client", async () => {
  const kafka = newClient();
  const options = { applicationId: "waiting", kafka, stateDirectory };
  await Promise.all([assert.rejects(run(reading("missing"), options), { code: "ABORTED" }), kafka.close()]);
  await assert.rejects(run(reading("missing"), options), { code: "CLOSED" });
});

test("run refuses a client together with brokers", async () => {
  await using both = new Kafka({ brokers: node.bootstrapServers });
  const options = { applicationId: "plain", brokers: node.bootstrapServers, stateDirectory, kafka: both };
  await assert.rejects(run(reading("plain"), options), { code: "BAD_OPTION", message: /brokers/ });
});
