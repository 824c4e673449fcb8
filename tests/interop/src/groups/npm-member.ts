/**
 * A consumer group member with kafkajs or @platformatic/kafka, in a separate process that can be killed;
 * group-members.ts describes its arguments and output.
 */
import { once } from "node:events";
import kafkajs from "kafkajs";

interface Membership {
  readonly bootstrap: string;
  readonly group: string;
  readonly topic: string;
  readonly balance: string;
  readonly sessionMs: number;
}

function printOwned(partitions: readonly number[]): void {
  console.log(["owns", ...partitions.toSorted((left, right) => left - right)].join(" "));
}

async function kafkajsMember({ bootstrap, group, topic, sessionMs }: Membership): Promise<void> {
  const kafka = new kafkajs.Kafka({ brokers: [bootstrap], logLevel: kafkajs.logLevel.WARN });
  const consumer = kafka.consumer({
    groupId: group,
    sessionTimeout: sessionMs,
    heartbeatInterval: sessionMs / 6,
    maxWaitTimeInMs: 100,
  });
  consumer.on("consumer.rebalancing", () => printOwned([]));
  consumer.on("consumer.group_join", ({ payload }) => printOwned(payload.memberAssignment[topic] ?? []));
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  await consumer.run({
    async eachMessage({ partition, message }) {
      console.log(`took ${partition} ${message.offset} ${message.value}`);
    },
  });
  await once(process, "SIGTERM");
  await consumer.disconnect();
}

async function platformaticMember({ bootstrap, group, topic, balance, sessionMs }: Membership): Promise<void> {
  const protocol =
    balance === "consumer"
      ? ({ groupProtocol: "consumer" } as const)
      : { sessionTimeout: sessionMs, heartbeatInterval: sessionMs / 6 };
  // Imported only when needed, because loading it is slow.
  const { Consumer } = await import("@platformatic/kafka");
  const consumer = new Consumer({
    clientId: "interop",
    groupId: group,
    bootstrapBrokers: [bootstrap],
    maxWaitTime: 100,
    ...protocol,
  });
  let printed = "";
  // The client has no event for a changed assignment.
  const printChanges = () => {
    const partitions = consumer.assignments?.flatMap((assignment) => assignment.partitions) ?? [];
    if (partitions.join() === printed) return;
    printed = partitions.join();
    printOwned(partitions);
  };
  consumer.on("consumer:group:join", printChanges);
  consumer.on("consumer:heartbeat:end", printChanges);
  process.once("SIGTERM", () => void consumer.close(true));
  const stream = await consumer.consume({
    topics: [topic],
    mode: "committed",
    fallbackMode: "earliest",
    autocommit: false,
  });
  for await (const message of stream) {
    console.log(`took ${message.partition} ${message.offset} ${message.value}`);
    // If a rebalance came first, the commit fails and the record is delivered again.
    await Promise.resolve(message.commit()).catch((error) => console.error(String(error)));
  }
}

const [client, bootstrap = "", group = "", topic = "", balance = "", sessionMs] = process.argv.slice(2);
const start = client === "kafkajs" ? kafkajsMember : platformaticMember;
await start({ bootstrap, group, topic, balance, sessionMs: Number(sessionMs) });
