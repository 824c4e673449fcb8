/**
 * Sends records by Samsa's client until SIGTERM, and prints `sent VALUE PARTITION OFFSET` for each that was
 * acknowledged. A value is the writer's name and a number that rises. A record that fails ends it.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka, type KafkaOptions, text } from "@samsa/client";

const [brokers = "", topic = "", partitions, requestTimeoutMs, name] = process.argv.slice(2);
const recordsAtOnce = 10;
const pauseMs = 20;

const security = JSON.parse(process.env.SAMSA_CLIENT_SECURITY ?? "{}") as Pick<KafkaOptions, "tls" | "sasl">;
await using kafka = new Kafka({ brokers, requestTimeoutMs: Number(requestTimeoutMs), ...security });
const producer = kafka.producer({ value: text });
let isOver = false;
process.once("SIGTERM", () => {
  isOver = true;
});
for (let number = 0; !isOver; number++) {
  const value = `${name}.${number}`;
  const delivery = producer.send(topic, { value, partition: number % Number(partitions) });
  void delivery.then(({ partition, offset }) => console.log(`sent ${value} ${partition} ${offset}`));
  if (number % recordsAtOnce === 0) await sleep(pauseMs);
}
