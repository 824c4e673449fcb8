/** The drills of docs/operate/tiered-storage.md. */
import assert from "node:assert/strict";
import { Kafka } from "@samsa/client";
import { eventuallyEquals } from "../connect/conditions.ts";
import { freePorts } from "../targets.ts";
import { drill } from "./drill.ts";
import { assertKeys, readKeys } from "./steady-producer.ts";

const quickCopies = [
  "remote.log.manager.task.interval.ms=200",
  "log.retention.check.interval.ms=200",
  "log.initial.task.delay.ms=0",
].flatMap((setting) => ["--override", setting]);

drill("tiered-storage", "the copied records are recovered after the loss of the cluster", async (drill) => {
  const [port] = await freePorts(2);
  const brokers = `127.0.0.1:${port}`;
  const samsa = (...args: string[]) => drill.samsa([...args, "--bootstrap-server", brokers]);
  const stated = drill.stated("samsa start --remote-storage ./events", { "./events": "s3://lake/events" });
  const start = [...stated, "--port", `${port}`, ...quickCopies];
  const lost = await drill.startNode(start);
  const small = ["--config", "segment.ms=500", "--config", "local.retention.ms=1"];
  await samsa(...drill.stated("samsa topics create orders --keep-forever"), ...small);
  drill.bucket.failOnce(/^PUT.*\.log/);
  const producer = await drill.startProducer(brokers, "orders");
  const copied = producer.acknowledgedCount + 10;
  {
    await using kafka = new Kafka({ brokers });
    const localStart = () => kafka.admin().records.offsets([{ topic: "orders", partition: 0 }], "earliest-local");
    await eventuallyEquals(async () => ((await localStart())[0]?.offset ?? 0) >= copied, true);
  }
  await producer.stop();
  assert.equal(await lost.end("SIGTERM"), 0, lost.output());
  await drill.startNode([...start, "--override", "log.dirs=new"]);
  drill.bucket.failOnce(/^GET/);
  await samsa(...drill.stated("samsa remote-storage recover orders"));
  const keys = await readKeys(brokers, "orders");
  assertKeys(keys, 0, Math.max(copied, keys.length));
  assert.equal(drill.bucket.failedCount, 2);
});
