/** The drills of docs/operate/health.md. */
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
