/** An at-least-once application with unnamed stores continues where each release has stopped. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { silentLogger } from "@samsa/env";
import { Builder, run, session, text, tumbling } from "@samsa/streams";
import { openStoredNode, releasesSince, startMsOf } from "../testing/stored-releases.ts";

/** The topology of testdata/defaults/streams.mjs. */
function buildShop(firstMs: number) {
  const builder = new Builder({ key: text, value: text });
  const orders = builder.stream("orders");
  orders
    .groupByKey()
    .count()
    .toStream()
    .mapValues((count) => `${count}`)
    .to("order-counts");
  orders
    .groupBy((item) => item)
    .window(tumbling({ sizeMs: 60_000, graceMs: 5000 }), { emit: "close" })
    .count()
    .toStream()
    .map((count, { key, startMs }) => [key, `${count} from ${(startMs - firstMs) / 1000}`])
    .to("items-per-minute");
  orders
    .groupByKey()
    .window(session({ gapMs: 30_000, graceMs: 60_000 }))
    .reduce((items, item) => `${items}+${item}`)
    .toStream()
    .filter((items) => items !== null)
    .map((items, { key }) => [key, `${items}`])
    .to("baskets");
  orders.join(builder.table("customers"), (item, city) => `${item} to ${city}`).to("deliveries");
  const within = { withinMs: 60_000, graceMs: 5000 };
  orders.leftJoin(builder.stream("payments"), (item, payment) => `${item} ${payment ?? "unpaid"}`, within).to("paid");
  return builder;
}

/** Each record meets a stored row. The last two close all earlier windows. */
const inputs = [
  ["payments", "bo", "in cash", 90],
  ["orders", "ann", "ink", 100],
  ["orders", "bo", "cap", 300],
  ["payments", "bo", "by card", 301],
] as const;

/** The results of the release, and then those of the inputs above. */
const outputs: Readonly<Record<string, readonly string[]>> = {
  "order-counts": ["ann 1", "bo 1", "ann 2", "cy 1", "ann 3", "bo 2"],
  "items-per-minute": ["pen 1 from 0", "ink 3 from 60", "pad 1 from 60"],
  baskets: ["ann pen", "bo ink", "ann ink", "cy pad", "ann ink+ink", "bo cap"],
  deliveries: [
    ...["ann pen to Oslo", "bo ink to Lund", "ann ink to Oslo", "cy pad to Turku"],
    ...["ann ink to Oslo", "bo cap to Lund"],
  ],
  paid: [
    ...["ann pen by card", "bo ink in cash"],
    ...["ann ink unpaid", "cy pad unpaid", "ann ink unpaid", "bo cap by card"],
  ],
};

for (const release of releasesSince("0.2"))
  for (const origin of ["local state", "changelogs"])
    test(`the counts, windows and joins of ${release} continue from their ${origin}, and repeat no result`, async (context) => {
      await using stored = await openStoredNode(`defaults/${release}`);
      const { kafka, node, folder } = stored;
      const startMs = startMsOf(stored);
      const producer = kafka.producer();
      for (const [topic, key, value, second] of inputs)
        await producer.send(topic, { key, value, timestamp: startMs + 1000 * second });
      let restored = 0;
      const info = (_: string, fields?: Readonly<Record<string, unknown>>): void => {
        restored += Number(fields?.restored ?? 0);
      };
      await using _application = await run(buildShop(startMs), {
        applicationId: "shop",
        brokers: node.bootstrapServers,
        stateDirectory: join(folder, origin === "changelogs" ? "empty" : "samsa-streams"),
        logger: { ...silentLogger, info },
      });
      for (const [topics, expected] of Object.entries(outputs))
        await context.waitFor(
          async () => {
            // A join looks for its unmatched records at most once per second, when it gets a record.
            await producer.send("payments", { key: "nobody", value: "by card", timestamp: startMs + 301_000 });
            const results: string[] = [];
            for await (const { key, value } of kafka.consumer({ topics, from: "earliest", until: "end" }))
              results.push(`${key} ${value}`);
            assert.deepEqual(results.sort(), expected.toSorted());
          },
          { timeout: 120_000, interval: 200 },
        );
      assert.equal(restored > 0, origin === "changelogs", `${restored} records were restored`);
    });
