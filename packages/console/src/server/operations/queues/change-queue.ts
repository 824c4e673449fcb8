/** Retries or discards dead jobs, and empties a queue. */
import { type Kafka, KafkaError, type Queue } from "@samsa/client";
import { listQueueNames } from "@samsa/client/internals";
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";

export const redriveQueue = defineApiOperation({
  access: "write",
  input: Type.Object({ name: Type.String() }),
  handle: ({ kafka }, { name }) => changeQueue(kafka, name, (queue) => queue.redrive()),
});

export const emptyQueue = defineApiOperation({
  access: "write",
  input: Type.Object({ name: Type.String() }),
  handle: ({ kafka }, { name }) => changeQueue(kafka, name, (queue) => queue.empty()),
});

export const removeDeadJob = defineApiOperation({
  access: "write",
  input: Type.Object({
    name: Type.String(),
    id: Type.String(),
    action: Type.Union([Type.Literal("retry"), Type.Literal("discard")]),
  }),
  handle: ({ kafka }, { name, id, action }) =>
    changeQueue(kafka, name, async (queue) => {
      // The application may lack the ACL for the topic of markers.
      if ((await queue.removeDeadJobs([id], { action, allowsMarkers: () => false })) === 0)
        throw new KafkaError("BAD_OPTION", `the queue ${name} has no dead job ${id}`);
    }),
});

async function changeQueue(
  kafka: Kafka,
  name: string,
  change: (queue: Queue<unknown>) => Promise<unknown>,
): Promise<never[]> {
  if (!(await listQueueNames(kafka.admin())).includes(name))
    throw new KafkaError("UNKNOWN_TOPIC_OR_PARTITION", `the queue ${name} does not exist`);
  await using queue = kafka.queue(name);
  await change(queue);
  return [];
}
