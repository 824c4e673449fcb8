/** A consumer group member with Samsa's client; group-members.ts describes its arguments and output. */
import { type ConsumerOptions, Kafka, type TopicPartition, text } from "@samsa/client";

const [brokers = "", group = "", topics = "", balance, session, instanceId = ""] = process.argv.slice(2);

const owned = new Set<number>();
function printOwned(): void {
  console.log(["owns", ...[...owned].toSorted((left, right) => left - right)].join(" "));
}

const protocol: Partial<ConsumerOptions<never, never>> =
  balance === "consumer"
    ? { protocol: "consumer" }
    : {
        sessionTimeoutMs: Number(session),
        ...(balance === "range" || balance === "cooperative-sticky" ? { assignors: [balance] } : {}),
      };

await using kafka = new Kafka({ brokers });
const consumer = kafka.consumer({
  group,
  topics,
  from: "earliest",
  value: text,
  fetchWaitMsMax: 100,
  commitIntervalMs: 0,
  ...protocol,
  ...(instanceId === "" ? {} : { instanceId }),
  onAssigned: (added: readonly TopicPartition[]) => {
    for (const { partition } of added) owned.add(partition);
    printOwned();
  },
  onRevoked: (removed: readonly TopicPartition[]) => {
    for (const { partition } of removed) owned.delete(partition);
    printOwned();
  },
});
process.once("SIGTERM", () => void consumer.close());
for await (const record of consumer) {
  console.log(`took ${record.partition} ${record.offset} ${record.value}`);
  await consumer.commit(record);
}
