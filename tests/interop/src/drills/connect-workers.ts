/** The drills of docs/operate/connect-workers.md. */
import assert from "node:assert/strict";
import { eventuallyEquals } from "../connect/conditions.ts";
import type { Daemon } from "../processes.ts";
import { freePorts } from "../targets.ts";
import { drill, startCluster } from "./drill.ts";
import { assertKeys, readKeys } from "./steady-producer.ts";

drill(
  "connect-workers",
  "the task of a killed worker moves to another while a producer keeps running",
  async (drill) => {
    const source = await startCluster(drill, "source");
    const { brokers } = await startCluster(drill, "target");
    const workers = new Map<string, Daemon>();
    for (const port of await freePorts(2)) {
      const address = `127.0.0.1:${port}`;
      const args = drill.stated(
        "samsa connect worker --bootstrap-server kafka.example.org:9092 --host 0.0.0.0 --endpoint connect-1.example.org:8083",
        { "kafka.example.org:9092": brokers, "0.0.0.0": "127.0.0.1", "connect-1.example.org:8083": address },
      );
      const worker = drill.spawn([...args, "--port", String(port)]);
      await worker.printed(/ready/, 120_000);
      workers.set(address, worker);
    }
    const connectors = `http://${[...workers.keys()][0]}/connectors`;
    const producer = await drill.startProducer(source.brokers, "orders");
    const config = { "connector.class": "mirror", "source.cluster.bootstrap.servers": source.brokers };
    const headers = { "content-type": "application/json" };
    const created = await fetch(`${connectors}/copy/config`, { method: "PUT", headers, body: JSON.stringify(config) });
    assert(created.ok, await created.text());
    const copiedCount = async () => (await readKeys(brokers, "orders").catch(() => [])).length;
    await eventuallyEquals(async () => (await copiedCount()) > 0, true);
    const { tasks } = (await (await fetch(`${connectors}/copy/status`)).json()) as { tasks: { worker_id: string }[] };
    await (workers.get(tasks[0]?.worker_id ?? "") ?? assert.fail("no worker runs the task")).end("SIGKILL");
    await producer.progress();
    const end = await producer.stop();
    await eventuallyEquals(copiedCount, end);
    assertKeys(await readKeys(brokers, "orders"), 0, end);
  },
);
