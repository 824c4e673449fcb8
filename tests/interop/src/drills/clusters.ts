/** The drills of docs/operate/clusters.md. */
import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Kafka } from "@samsa/client";
import { eventuallyEquals } from "../connect/conditions.ts";
import type { Daemon } from "../processes.ts";
import { freePorts } from "../targets.ts";
import { drill, startThreeNodes } from "./drill.ts";
import { assertKeys, readKeys } from "./steady-producer.ts";

drill("clusters", "each node is replaced, restarted and removed while a producer keeps running", async (drill) => {
  const ports = await freePorts(8);
  const address = (id: number, offset = 0) => `127.0.0.1:${ports[2 * (id - 1) + offset]}`;
  const brokers = [1, 2, 3].map((id) => address(id)).join();
  const samsa = (args: readonly string[], exitCodes = [0]) =>
    drill.samsa([...args, "--bootstrap-server", brokers], { exitCodes });
  const fileOf = (id: number) => {
    const listeners = `listeners=PLAINTEXT://${address(id)},CONTROLLER://${address(id, 1)}`;
    const own = `node.id=${id}\n${listeners}\ncontroller.quorum.bootstrap.servers=${address(id, 1)}\nlog.dirs=data-${id}`;
    const file = join(drill.directory, `${id}.properties`);
    writeFileSync(file, `${own}\nprocess.roles=broker,controller\ncontroller.listener.names=CONTROLLER\n`);
    return file;
  };
  const inDirectory = (id: number) => ["--override", `log.dirs=data-${id}`];
  const joining = ["--join", address(1), "--controller"];
  const format = ["storage", "format", "--standalone", "-t", "5L6g3nShT-eMCtK--X86sw", "-c", fileOf(1)];
  /** Where the producer does not find the second cluster. */
  const atOtherPorts = ["--override", `listeners=PLAINTEXT://${address(4)},CONTROLLER://${address(4, 1)}`];
  await drill.samsa(format);
  const nodes = new Map<number, Daemon>([[1, await drill.startNode(["start", fileOf(1)])]]);
  await samsa(["topics", "create", "orders", "--partitions", "3"]);
  // Node 2 has no file of its own.
  for (const [id, args] of [
    [2, ["--port", String(ports[2]), ...inDirectory(2)]],
    [3, [fileOf(3)]],
  ] as const) {
    const node = await drill.startNode(["start", ...args, ...joining]);
    await node.printed(/now a voter/);
    nodes.set(id, node);
  }
  const producer = await drill.startProducer(brokers, "orders");
  const check = (id: number) => drill.stated("samsa health --without 1 --erase", { 1: String(id) });
  assert.match(await samsa(check(1), [1]), /orders.* would be lost/);
  await samsa(["reassign", "--replication-factor", "3", "--internal", "--yes"]);
  await using kafka = new Kafka({ brokers });
  const voters = async () =>
    (
      await kafka
        .admin()
        .cluster.quorum()
        .catch(() => undefined)
    )?.voters ?? [];

  await samsa([...check(1), "--wait"]);
  await nodes.get(1)?.end("SIGTERM");
  nodes.set(1, await drill.startNode(["start", fileOf(1), "--join", address(2)]));

  for (const id of [1, 2, 3]) {
    await samsa([...check(id), "--wait"]);
    const before = (await voters()).find((voter) => voter.id === id)?.directoryId;
    await nodes.get(id)?.end(id === 1 ? "SIGKILL" : "SIGTERM");
    rmSync(join(drill.directory, `data-${id}`), { recursive: true });
    const words = { "server.properties": fileOf(id), "10.0.0.2:9092": address((id % 3) + 1), 1: String(id) };
    if (id === 1) {
      assert.match(await drill.samsa(["start", fileOf(1)], { exitCodes: [1] }), /--join HOST:PORT --replace 1/);
      const refused = await drill.samsa(["start", fileOf(1), "--join", address(2)], { exitCodes: [1] });
      assert.match(refused, /Is its disk mounted\?.*--replace 1/);
      // A container formats its new volume by itself, with the id of the cluster.
      await drill.samsa(format);
      await (await drill.startNode(["start", fileOf(1), ...atOtherPorts])).end("SIGKILL");
      const replacing = ["start", fileOf(1), "--join", address(2), "--replace", "1"];
      assert.match(await drill.samsa(replacing, { exitCodes: [1] }), /belongs to another cluster/);
      rmSync(join(drill.directory, "data-1"), { recursive: true });
    }
    const args =
      id === 2
        ? [...drill.stated("samsa start --join 10.0.0.2:9092 --replace 1", words), ...inDirectory(2)]
        : drill.stated("samsa start server.properties --join 10.0.0.2:9092 --replace 1", words);
    nodes.set(id, await drill.startNode(args));
    const hasNewVote = async () => (await voters()).some((voter) => voter.id === id && voter.directoryId !== before);
    await eventuallyEquals(hasNewVote, true);
    await producer.progress();
  }

  await samsa(["health", "--without", "1", "--wait"]);
  await nodes.get(1)?.end("SIGTERM");
  await drill.startNode(["start", fileOf(1)]);
  await samsa([...check(3), "--wait"]);
  await samsa([...drill.stated("samsa cluster remove 3"), "--replication-factor", "2"]);
  await nodes.get(3)?.end("SIGKILL");
  await producer.progress();
  const end = await producer.stop();
  assertKeys(await readKeys(address(1), "orders"), 0, end);
  assert.deepEqual((await voters()).map(({ id }) => id).sort(), [1, 2]);
});

drill("clusters", "a first node without a file is replaced with its overrides, and starts as before", async (drill) => {
  const { nodes, address, argsOf, brokers, samsa } = await startThreeNodes(drill);
  const producer = await drill.startProducer(brokers, "orders");
  await samsa([...drill.stated("samsa health --without 1 --erase"), "--wait"]);
  await nodes.get(1)?.end("SIGKILL");
  rmSync(join(drill.directory, "data-1"), { recursive: true });
  const [, ...replacing] = drill.stated("samsa start --join 10.0.0.2:9092 --replace 1", {
    "10.0.0.2:9092": address(2),
  });
  const node = await drill.startNode([...argsOf(1), ...replacing]);
  await samsa(["health", "--without", "2", "--erase", "--wait"]);
  await node.end("SIGTERM");
  await drill.startNode(argsOf(1));
  await samsa(["health", "--without", "2", "--erase", "--wait"]);
  const end = await producer.stop();
  assertKeys(await readKeys(address(1), "orders"), 0, end);
});
