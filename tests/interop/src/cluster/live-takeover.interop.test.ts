/**
 * A running Apache Kafka is replaced by Samsa, node by node, while a client writes: no record is lost or duplicated.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka, text } from "@samsa/client";
import { run, startDaemon } from "../processes.ts";
import { freePorts, removeSetup, samsaCommand, setUpNode, startBroker } from "../targets.ts";

const topic = "orders";

/** Produces until the returned function is called, which resolves to the number of records. */
function writeSteadily(kafka: Kafka): () => Promise<number> {
  const producer = kafka.producer({ value: text });
  const end = new AbortController();
  const written = (async () => {
    let count = 0;
    for (; !end.signal.aborted; count++) await producer.send(topic, { value: String(count), partition: 0 });
    await producer.close();
    return count;
  })();
  // If the test fails for another reason, the client fails too, and must not hide that reason.
  written.catch(() => {});
  return () => {
    end.abort();
    return written;
  };
}

test("a Samsa node joins an Apache Kafka cluster, takes over its partitions and its quorum, and continues alone", async (context) => {
  const setup = await setUpNode({ quorum: "standalone", formatBy: "apache-kafka" });
  context.after(() => removeSetup(setup));
  const old = await startBroker("apache-kafka", setup);
  context.after(() => old.kill());
  const [port] = await freePorts(1);
  const address = `127.0.0.1:${port}`;
  await using kafka = new Kafka({ brokers: [setup.bootstrap, address], timeoutMs: 120_000 });
  await kafka.admin().topics.create([{ name: topic, partitions: 1 }]);
  const endWriting = writeSteadily(kafka);
  const samsa = async (...args: string[]) => {
    const [command, all] = samsaCommand([...args, "--bootstrap-server", `${setup.bootstrap},${address}`]);
    await run(command, all);
  };
  const join = ["start", "--join", setup.bootstrap, "--controller", "--port", String(port)];
  const [command, args] = samsaCommand([...join, "--override", `log.dirs=${setup.directory}/joined`]);
  const joined = startDaemon(command, args, { cwd: setup.directory });
  context.after(() => joined.end("SIGKILL"));
  await joined.printed(/This node is now a voter of the controller quorum/, 90_000);
  await samsa("reassign", "--replication-factor", "2", "--internal", "--yes");
  await samsa("reassign", "--remove-broker", "1", "--replication-factor", "1", "--internal", "--yes");
  await samsa("quorum", "remove-controller", "1");
  // After losing its vote the old node finds no controller for a controlled shutdown, and it has no data to lose.
  await old.kill();
  await samsa("cluster", "unregister", "--id", "1");
  const count = await endWriting();
  assert(count > 0);
  await using after = new Kafka({ brokers: address });
  const values: string[] = [];
  for await (const { value } of after.consumer({ topics: topic, from: "earliest", value: text }))
    if (values.push(value ?? "") === count) break;
  assert.deepEqual(
    values,
    Array.from({ length: count }, (_, index) => String(index)),
  );
  const [end] = await after.admin().records.offsets([{ topic, partition: 0 }], "latest");
  assert.equal(end?.offset, count);
  const { brokers } = await after.admin().cluster.describe({ includeFenced: true });
  assert.deepEqual(
    brokers.map(({ id }) => id),
    [2],
  );
});
