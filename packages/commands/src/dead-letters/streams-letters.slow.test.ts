/** Redrives and rebuilds of streams applications, in either order: each record counts once. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { Kafka, silentLogger as logger } from "@samsa/client";
import { Builder, json, rebuild, run, type Stream, text, tumbling } from "@samsa/streams";
import { startNode } from "samsa";
import { callCommand } from "../testing/call-command.ts";

const node = await startNode({
  properties: {
    "group.streams.assignment.interval.ms": "0",
    "log.initial.task.delay.ms": "3600000",
    "group.streams.initial.rebalance.delay.ms": "0",
  },
});
const kafka = new Kafka({ brokers: node.bootstrapServers, logger });
after(() => kafka.close().then(() => node.stop()));

const startedMs = Date.now() - 1000;
const hourMs = 3_600_000;
const monthAgoMs = (Math.floor(startedMs / hourMs) - 720) * hourMs;

type Cents = Stream<string, number>;
type Steps = (payments: Cents, mayFail: (cents: number) => number) => Cents;

const add = (total: number, cents: number): number => total + cents;
const sum = (payments: Cents): Cents =>
  payments.groupByKey().reduce(add, { store: "totals" }).toStream().mapValues(Number);
const failsBeforeSum: Steps = (payments, mayFail) => sum(payments.mapValues(mayFail));

async function recordsOf(topic: string) {
  const records = [];
  for await (const record of kafka.topic(topic).consumer({ from: "earliest", until: "end" })) records.push(record);
  return records;
}

/** Runs an application that fails at the second of the payments 500, 200 and 300, which are an hour apart. */
async function openShop(name: string, steps: Steps, { cacheBytes = 0, configs = {} } = {}) {
  const others = ["dead", "retry", "totals"].map((suffix) => ({ name: `${name}-${suffix}` }));
  await kafka.admin().topics.create([{ name, configs }, ...others]);
  await kafka.producer().send(
    name,
    ["500", "200", "300"].map((value, index) => ({ key: "ann", value, timestamp: monthAgoMs + index * hourMs })),
  );
  const results = async (isFixed = true): Promise<number[]> => {
    const builder = new Builder({ key: text, value: json<number>(), cacheBytes, lateRecordsTopic: `${name}-late` });
    const mayFail = (cents: number): number => {
      if (!isFixed && (cents === 200 || cents === 700)) throw { status: 503 };
      return cents;
    };
    steps(builder.stream([name, `${name}-retry`]), mayFail).to(`${name}-totals`, { key: text, value: json() });
    const onBadRecord = { deadLetterTopic: `${name}-dead` };
    await using application = await run(builder, { applicationId: name, kafka, onBadRecord, commitIntervalMs: 10 });
    await application.running();
    await kafka.admin().groups.caughtUp(name);
    return (await recordsOf(`${name}-totals`)).map(({ value }) => Number(value));
  };
  await results(false);
  return {
    results,
    total: async () => (await results()).at(-1),
    rebuild: () => rebuild({ applicationId: name, kafka, acceptLostRecords: true }),
    async redrive(...options: string[]): Promise<string> {
      const args = ["dead-letters", "redrive", `${name}-dead`, "--all", ...options];
      const { code, output, stderr } = await callCommand({ brokers: node.bootstrapServers }, args);
      return `${code} ${output}${stderr}`;
    },
  };
}

for (const to of ["plain", "moved-retry"])
  test(`a record that was redriven to ${to} counts once, also after a rebuild`, async () => {
    const shop = await openShop(to.replace("-retry", ""), failsBeforeSum);
    assert.match(
      await shop.redrive("--to", to, "--error", '{"status":503}'),
      /^0 Redrove 1 .*\n.*No other group reads it.\n$/,
    );
    assert.equal(await shop.total(), 1000);
    await shop.rebuild();
    assert.equal(await shop.total(), 1000);
  });

test("a letter from before a rebuild is left out, and that of a second failure is redriven", async () => {
  const shop = await openShop("again", failsBeforeSum);
  await shop.rebuild();
  assert.match(await shop.redrive(), /^0 Redrove 0 .*\nLeft out: 1 dead letter from before a rebuild/);
  await shop.results(false);
  assert.match(await shop.redrive(), /^0 Redrove 1 .*Left out: 1 /s);
  assert.equal(await shop.total(), 1000);
});

test("a copy counts if its original was deleted before the rebuild", async () => {
  const shop = await openShop("deleted", failsBeforeSum);
  await kafka.admin().records.delete([{ topic: "deleted", partition: 0, offset: 2 }]);
  await shop.rebuild();
  assert.equal(await shop.total(), 300);
  assert.match(await shop.redrive(), /^0 Redrove 1 /);
  await shop.rebuild();
  assert.equal(await shop.total(), 500);
});

const besideSum =
  (regroup: (payments: Cents) => Cents): Steps =>
  (payments, mayFail) => {
    const totals = sum(regroup(payments));
    payments.mapValues(mayFail);
    return totals;
  };
const countedCases: Record<string, Steps> = {
  direct: (payments, mayFail) => sum(payments).mapValues(mayFail),
  cached: besideSum((payments) => payments),
  repartitioned: besideSum((payments) => payments.repartition()),
};
for (const [name, steps] of Object.entries(countedCases))
  test(`a record that has reached a ${name} sum is only redriven with --force`, async () => {
    const shop = await openShop(name, steps, { cacheBytes: name === "cached" ? 100_000 : 0 });
    assert.match(await shop.redrive(), /^1 Redrove 0 .*would count twice. Run samsa streams rebuild/s);
    assert.match(await shop.redrive("--force"), /^0 Redrove 1 /);
  });

test("a row that has reached a regrouped table is redriven, and a rebuild of a compacted topic keeps the copy", async () => {
  const steps: Steps = (payments, mayFail) => {
    const rows = payments.toTable({ store: "rows" });
    rows.groupBy((cents) => ["all", cents], { key: text, value: json<number>() }).count();
    return rows.toStream().mapValues(Number).mapValues(mayFail);
  };
  const shop = await openShop("rows", steps, { configs: { "cleanup.policy": "compact" } });
  assert.match(await shop.redrive(), /^0 Redrove 1 .*Warning: some records have changed stores/s);
  await shop.rebuild();
  assert.equal(await shop.total(), 200);
});

test("a record that is redriven into a closed window is a dead letter again, and a rebuild counts it", async () => {
  const shop = await openShop("hours", (payments, mayFail) =>
    payments
      .mapValues(mayFail)
      .repartition()
      .groupByKey()
      .window(tumbling({ sizeMs: hourMs, graceMs: 0 }))
      .reduce(add)
      .toStream()
      .rekey(() => "ann")
      .mapValues(Number),
  );
  // A record without a key is not counted, but confirms the jump in time that closes the window.
  await kafka.producer().send("hours", { value: "0", timestamp: monthAgoMs + 2 * hourMs });
  assert.match(await shop.redrive(), /^0 Redrove 1 .*Warning: a record whose window has closed/s);
  assert.deepEqual(await shop.results(), [500, 300]);
  assert.match(await shop.redrive(), /^1 Redrove 0 .*hours has closed its window/s);
  const copies = [...(await recordsOf("hours-dead")), ...(await recordsOf("hours-late"))];
  assert.deepEqual(
    copies.map(({ timestamp }) => timestamp >= startedMs),
    [true, true, true],
  );
  await shop.rebuild();
  assert.deepEqual(await shop.results(), [500, 300, 500, 200, 300]);
  assert.match(await shop.redrive(), /^0 Redrove 0 .*from before a rebuild/s);
});
