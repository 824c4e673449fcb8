/**
 * A controller of Apache Kafka refuses the topic's setting, with a hint. The setting of Samsa's broker makes the topic a
 * table there, also if Apache Kafka leads its partitions.
 */
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { run } from "../processes.ts";
import { freePorts, removeSetup, samsaCommand, setUpNode, startBroker } from "../targets.ts";
import { openReaders } from "./table-readers.ts";

test("a topic is written as a table while the active controller is Apache Kafka", {
  timeout: 600_000,
}, async (context) => {
  const founder = await setUpNode({ formatBy: "apache-kafka" });
  context.after(() => removeSetup(founder));
  const [port = 0, client = 0] = await freePorts(2);
  const listeners = `PLAINTEXT://127.0.0.1:${client}`;
  const joining = await setUpNode({
    formatBy: "samsa",
    properties: {
      ...{ "process.roles": "broker", "node.id": "2", listeners, "advertised.listeners": listeners },
      "controller.quorum.voters": `1@${founder.controller}`,
      "samsa.tables.topics": "orders",
      "samsa.tables.port": String(port),
    },
  });
  context.after(() => removeSetup(joining));
  const controller = await startBroker("apache-kafka", founder);
  context.after(() => controller.kill());
  const location = join(joining.directory, "tables");
  const broker = await startBroker("samsa", joining, { "samsa.tables.location": location });
  context.after(() => broker.kill());
  const [command, args] = samsaCommand([
    "topics",
    "create",
    "sales",
    "--table",
    "--bootstrap-server",
    founder.bootstrap,
  ]);
  const { stderr } = await run(command, args, { exitCodes: [0, 1] });
  assert.match(stderr, /Unknown topic config name: samsa\.table\.name.*samsa\.tables\.topics=TOPIC/);
  const kafka = new Kafka({ brokers: founder.bootstrap });
  context.after(() => kafka.close());
  await kafka.admin().topics.create([{ name: "orders", assignments: [[1], [2]] }]);
  const producer = kafka.producer();
  for (let n = 1; n <= 10; n++) await producer.send("orders", { key: String(n), value: `{"n":${n}}` });
  await broker.daemon.printed(/The catalog of the tables is ready/);
  await using readers = openReaders();
  const sql = "SELECT count(*)::INT, sum(n)::INT FROM samsa.kafka.orders";
  assert.deepEqual(await readers.query({ engine: "duckdb", catalog: `http://127.0.0.1:${port}`, sql }), [[10, 55]]);
});
