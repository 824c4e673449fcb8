/** A windowed count after a repartition: its backlogs, quiet partitions and costs. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sleep, type World } from "@samsa/env";
import { assertGrowth } from "@samsa/env/simulated";
import { Builder, type BuilderOptions, text, tumbling } from "@samsa/streams";
import { applicationId, StreamsNode } from "./streams-node.ts";

const sizeMs = 1000;

/** Counts the orders of each city and second. */
class Turnover {
  /** The number of orders in the closed windows. */
  counted = 0;
  openWindowsMax = 0;
  #openWindows = 0;

  readonly builder =
    (watermarks: BuilderOptions["watermarks"] = false, stepMs = 0) =>
    ({ clock }: World): Builder => {
      const builder = new Builder({ key: text, value: text, watermarks });
      const add = (count: string): string => {
        if (count === "0") this.openWindowsMax = Math.max(this.openWindowsMax, ++this.#openWindows);
        return `${Number(count) + 1}`;
      };
      const orders = builder.stream("orders");
      (stepMs === 0 ? orders : orders.mapAsync((city) => sleep(clock, stepMs).then(() => city), { concurrency: 10 }))
        .groupBy((city) => city)
        .window(tumbling({ sizeMs, graceMs: 0 }), { emit: "close" })
        .aggregate(() => "0", add)
        .toStream()
        .forEach((count) => {
          this.#openWindows--;
          this.counted += Number(count);
        });
      return builder;
    };
}

/** Writes ten orders for each second from `startMs` on, to the partitions in turn. */
async function writeOrders(node: StreamsNode, startMs: number, count: number, partitions: number): Promise<void> {
  const orders = Array.from({ length: count }, (_, index) => ({
    key: `${index}`,
    value: "Oslo",
    partition: index % partitions,
    timestamp: startMs + index * 100,
  }));
  await node.kafka.producer().send("orders", orders);
}

function anHourAgo({ nowMs }: StreamsNode): number {
  return nowMs - (nowMs % sizeMs) - 3_600_000;
}

test("one instance without watermarks counts a whole backlog, and keeps its windows when they are turned on and off", () =>
  StreamsNode.with({ orders: 3 }, async (node) => {
    const turnover = new Turnover();
    const startMs = anHourAgo(node);
    for (const [index, watermarks] of [false, true, false].entries()) {
      await writeOrders(node, startMs + index * 60_300, 603, 3);
      const application = await node.run(`instance-${index}`, turnover.builder(watermarks));
      await node.sleep(10_000);
      await application.close();
      assert.equal(turnover.counted, 600 * (index + 1));
    }
  }));

test("an empty partition holds windows open until it is idle, and that of a paused instance until it resumes", () =>
  StreamsNode.with({ orders: 4 }, async (node) => {
    const turnover = new Turnover();
    const startMs = anHourAgo(node);
    await node.run("one", turnover.builder(true));
    const other = await node.run("other", turnover.builder(true));
    await writeOrders(node, startMs, 101, 2);
    await node.sleep(4000);
    assert.equal(turnover.counted, 0);
    await node.until("the windows close", () => turnover.counted === 100, 5000);
    other.pause();
    await writeOrders(node, startMs + 10_100, 100, 4);
    await node.sleep(30_000);
    assert.equal(turnover.counted, 100);
    other.resume();
    await node.until("the windows close", () => turnover.counted === 200);
  }));

test("the open windows of a replay do not grow with the backlog, although one instance is ten times as fast", async () => {
  const replay = (count: number) =>
    StreamsNode.with({ orders: 2 }, async (node) => {
      const turnover = new Turnover();
      await node.run("fast", turnover.builder({ maxLeadRecords: 40 }, 5));
      await node.run("slow", turnover.builder({ maxLeadRecords: 40 }, 50));
      await node.sleep(2000);
      await writeOrders(node, anHourAgo(node), count + 1, 2);
      await node.until("all orders are counted", () => turnover.counted === count, 300_000);
      return { openWindows: turnover.openWindowsMax };
    });
  await assertGrowth(1000, replay, { openWindows: "constant" });
});

/** Of all topics, including that of the committed offsets. */
async function storedIn({ kafka }: StreamsNode): Promise<{ records: number; bytes: number }> {
  const [broker] = await kafka.admin().logDirs.describe();
  const partitions = broker?.directories?.flatMap((directory) => directory.replicas ?? []) ?? [];
  const ends = await kafka.admin().records.offsets(
    partitions.map(({ topic, partition }) => ({ topic, partition })),
    "latest",
  );
  return {
    records: ends.reduce((sum, { offset = 0 }) => sum + offset, 0),
    bytes: partitions.reduce((sum, { sizeInBytes }) => sum + sizeInBytes, 0),
  };
}

for (const busy of [0, 1, 100])
  test(`watermarks add less than a tenth to the records and bytes if ${busy} of 100 partitions are busy`, async (context) => {
    const measure = (watermarks: boolean) =>
      StreamsNode.with({ orders: 100 }, async (node) => {
        const turnover = new Turnover();
        await writeOrders(node, node.nowMs - 10_000, 100, 100);
        await node.run("instance", turnover.builder(watermarks));
        await node.sleep(15_000);
        const before = await storedIn(node);
        const producer = node.kafka.producer();
        for (let round = 0; round < 30; round++) {
          const order = (_: unknown, index: number) => ({ value: `${index % 20}`.padEnd(50), partition: index % busy });
          if (busy > 0) await producer.send("orders", Array.from({ length: 200 }, order));
          await node.sleep(200);
        }
        await node.kafka.admin().groups.caughtUp(applicationId);
        assert(turnover.counted > (busy > 0 ? 1000 : 0));
        const after = await storedIn(node);
        return { records: after.records - before.records, bytes: after.bytes - before.bytes };
      });
    const [without, added] = [await measure(false), await measure(true)];
    context.diagnostic(JSON.stringify({ without, with: added }));
    assert(added.records <= 1.1 * without.records && added.bytes <= 1.1 * without.bytes);
  });
