/** Adds, cancels, retries and discards jobs, and pauses or empties a queue. */
import { type Kafka, KafkaError, type Queue, text } from "@samsa/client";
import { isFinalJobStatus, listQueueNames } from "@samsa/client/internals";
import { messageOf } from "@samsa/env";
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

export const pauseQueue = defineApiOperation({
  access: "write",
  input: Type.Object({ name: Type.String() }),
  handle: ({ kafka }, { name }) => changeQueue(kafka, name, (queue) => queue.pause()),
});

export const resumeQueue = defineApiOperation({
  access: "write",
  input: Type.Object({ name: Type.String() }),
  handle: ({ kafka }, { name }) => changeQueue(kafka, name, (queue) => queue.resume()),
});

export const addJob = defineApiOperation({
  access: "write",
  input: Type.Object({
    name: Type.String(),
    /** JSON. It is stored as it is, so that long numbers keep their digits. */
    value: Type.String(),
    id: Type.Optional(Type.String()),
    group: Type.Optional(Type.String()),
    priority: Type.Optional(Type.Integer()),
  }),
  handle: ({ kafka }, { name, value, ...options }) =>
    changeQueue(kafka, name, async (queue) => {
      try {
        JSON.parse(value);
      } catch (error) {
        throw new KafkaError("BAD_VALUE", `the value is not valid JSON: ${messageOf(error)}`);
      }
      await queue.add(value, options);
    }),
});

export const cancelJob = defineApiOperation({
  access: "write",
  input: Type.Object({ name: Type.String(), id: Type.String() }),
  handle: ({ kafka }, { name, id }) =>
    changeQueue(kafka, name, async (queue) => {
      const job = await queue.get(id);
      if (job === undefined || isFinalJobStatus(job))
        throw new KafkaError(
          "BAD_OPTION",
          `the job ${id} cannot be cancelled, because it is ${job?.state ?? "unknown"}`,
        );
      await queue.cancel(id);
    }),
});

async function changeQueue(
  kafka: Kafka,
  name: string,
  change: (queue: Queue<string>) => Promise<unknown>,
): Promise<never[]> {
  if (!(await listQueueNames(kafka.admin())).includes(name))
    throw new KafkaError("UNKNOWN_TOPIC_OR_PARTITION", `the queue ${name} does not exist`);
  await using queue = kafka.queue(name, { value: text });
  await change(queue);
  return [];
}
