/** The drills of docs/operate/health.md. */
import assert from "node:assert/strict";
import { Kafka, silentLogger } from "@samsa/client";
import { freePorts } from "../targets.ts";
import { drill, startThreeNodes } from "./drill.ts";
import { assertKeys, readKeys } from "./steady-producer.ts";

drill("health", "the nodes restart one by one while a producer keeps running", async (drill) => {
  const { nodes, argsOf, brokers, samsa } = await startThreeNodes(drill);
  await samsa(["topics", "create", "orders", "--partitions", "3", "--config", "min.insync.replicas=2"]);
  const producer = await drill.startProducer(brokers, "orders");
  for (const [id, node] of nodes) {
    await samsa(drill.stated("samsa health --without 2 --wait", { 2: String(id) }));
    await node.end("SIGTERM");
    await producer.progress();
    await drill.startNode(argsOf(id));
  }
  const end = await producer.stop();
  assertKeys(await readKeys(brokers, "orders"), 0, end);
});

drill(
  "health",
  "the command that health prints makes room on a full disk while a producer keeps running",
  async (drill) => {
    const [port] = await freePorts(2);
    const brokers = `127.0.0.1:${port}`;
    const onSmallDisk = 'mkdir data && mount -t tmpfs -o size=64m none data && exec "$@"';
    await drill.startNode(
      ["start", "--port", String(port), "--override", "log.dirs=data", "--override", "log.segment.delete.delay.ms=100"],
      ["unshare", "--map-root-user", "--mount", "sh", "-c", onSmallDisk, "sh"],
    );
    await using kafka = new Kafka({ brokers, logger: silentLogger });
    await kafka.admin().topics.create([{ name: "bulk", partitions: 1, configs: { "segment.bytes": String(2 ** 21) } }]);
    const producer = await drill.startProducer(brokers, "orders");
    const bulk = kafka.producer({ deliveryTimeoutMs: 3000 });
    await assert.rejects(async () => {
      for (;;) await bulk.send("bulk", { value: Buffer.alloc(500_000) });
    });
    const findings = await drill.samsa([...drill.stated("samsa health"), "--bootstrap-server", brokers], {
      exitCodes: [1],
    });
    const [remedy] = /configs alter --topic=bulk retention\.bytes=\d+/.exec(findings) ?? assert.fail(findings);
    await drill.samsa([...remedy.split(" "), "--bootstrap-server", brokers]);
    await producer.progress();
    await producer.progress();
    const end = await producer.stop();
    assertKeys(await readKeys(brokers, "orders"), 0, end);
  },
);
