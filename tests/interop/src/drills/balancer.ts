/** The drills of docs/operate/balancer.md. */
import { Kafka, silentLogger } from "@samsa/client";
import { eventuallyEquals } from "../connect/conditions.ts";
import { drill, startThreeNodes } from "./drill.ts";
import { assertKeys, readKeys } from "./steady-producer.ts";

drill("balancer", "the replica of a lost node is replaced while a producer keeps running", async (drill) => {
  const { nodes, brokers, samsa } = await startThreeNodes(drill);
  const enable = drill.stated("samsa configs alter --broker-defaults samsa.balancer.enable=true");
  await samsa([...enable, "samsa.balancer.interval.ms=1000", "samsa.balancer.heal.after.ms=1000"]);
  await using kafka = new Kafka({ brokers, logger: silentLogger });
  const { topics } = kafka.admin();
  await topics.create([{ name: "orders", assignments: [[3, 2]] }]);
  const producer = await drill.startProducer(brokers, "orders");
  await samsa(["health", "--without", "3", "--wait"]);
  await nodes.get(3)?.end("SIGKILL");
  const replicas = async () =>
    (await topics.list())
      .find(({ name }) => name === "orders")
      ?.partitions[0]?.replicas.toSorted()
      .join();
  await eventuallyEquals(replicas, "1,2");
  await producer.progress();
  const end = await producer.stop();
  assertKeys(await readKeys(brokers, "orders"), 0, end);
});
