/**
 * Reads as a member of a group by Samsa's client until SIGTERM. It prints, a line each:
 *   took PARTITION OFFSET         of each record
 *   committed PARTITION OFFSET    when that record, and all before it, are acknowledged to be done
 */
import { Kafka, KafkaError, type KafkaOptions } from "@samsa/client";

const [brokers = "", group = "", topic = "", requestTimeoutMs, session] = process.argv.slice(2);

const security = JSON.parse(process.env.SAMSA_CLIENT_SECURITY ?? "{}") as Pick<KafkaOptions, "tls" | "sasl">;
await using kafka = new Kafka({ brokers, requestTimeoutMs: Number(requestTimeoutMs), ...security });
const sessionTimeoutMs = Number(session);
// Also commits periodically, to check that this does not interfere with the explicit commits.
const consumer = kafka.consumer({ group, topics: topic, from: "earliest", sessionTimeoutMs, commitIntervalMs: 50 });
process.once("SIGTERM", () => void consumer.close());
for await (const records of consumer.batches()) {
  // A kill loses the output that waits for a full pipe, so it must be written before the commit.
  const lines = records.map(({ partition, offset }) => `took ${partition} ${offset}\n`);
  await new Promise((resolve) => process.stdout.write(lines.join(""), resolve));
  const last = records.at(-1);
  if (last === undefined) continue;
  try {
    await consumer.commit(last);
    console.log(`committed ${last.partition} ${last.offset}`);
  } catch (error) {
    // If the reader was disconnected for longer than its session, it is no longer a member, and the records are
    // delivered again.
    if (!KafkaError.is(error)) throw error;
    console.log(`not committed: ${error.message}`);
  }
}
