/** A reset of offsets keeps the stores of a streams application. */
import { type Kafka, KafkaError } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { fetchApplication } from "@samsa/streams/admin";
import { resultOrKafkaError } from "../terminal/output.ts";
import type { Terminal } from "../terminal/terminal.ts";

const timeoutMs = 5000;

export async function warnOfKeptStores(terminal: Terminal, kafka: Kafka, group: string): Promise<void> {
  const found = await resultOrKafkaError(
    fetchApplication(kafka, group, new Deadline(kafka.cluster.world.clock, timeoutMs)),
  );
  if (KafkaError.is(found) || (found.description?.stores ?? found.changelogs).length === 0) return;
  terminal.writeMessage(
    `${group} is a streams application. It keeps its stores, so records that it reads again count twice. This resets both: samsa streams rebuild ${group}`,
  );
}
