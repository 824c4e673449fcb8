/** The drills of docs/operate/mirroring.md. */
import { Kafka, silentLogger } from "@samsa/client";
import { eventuallyEquals } from "../connect/conditions.ts";
import { freePorts } from "../targets.ts";
import { drill, startCluster } from "./drill.ts";
import { assertKeys, readKeys } from "./steady-producer.ts";

/** Reads as a member of the group, commits, and leaves. */
async function consumeAsGroup(kafka: Kafka): Promise<number[]> {
  const consumer = kafka.consumer({ topics: "orders", group: "billing", from: "earliest", until: "end" });
  const keys: number[] = [];
  for await (const { key } of consumer) keys.push(Number(key));
  await consumer.close();
  return keys;
}

drill("mirroring", "a group moves to a new cluster at its offset while a producer keeps running", async (drill) => {
  const [port] = await freePorts(1);
  const old = await startCluster(drill, "old");
  const { brokers, samsa } = await startCluster(drill, "new", [
    "--connect",
    "--override",
    `samsa.connect.port=${port}`,
  ]);
  await using oldKafka = new Kafka({ brokers: old.brokers, logger: silentLogger });
  await using newKafka = new Kafka({ brokers, logger: silentLogger });
  const producer = await drill.startProducer(old.brokers, "orders");
  const source = "source.cluster.bootstrap.servers=127.0.0.1:9192";
  await samsa(
    drill.stated(`samsa connect add old mirror ${source}`, { [source]: source.replace("127.0.0.1:9192", old.brokers) }),
  );
  const before = await consumeAsGroup(oldKafka);
  await eventuallyEquals(async () => /^billing\s/m.test(await samsa(["groups"])), true);
  await producer.progress();
  const end = await producer.stop();
  await eventuallyEquals(async () => (await readKeys(brokers, "orders")).length, end);
  const after = await consumeAsGroup(newKafka);
  await samsa(drill.stated("samsa connect remove old"));
  assertKeys([...before, ...after], 0, end);
});
