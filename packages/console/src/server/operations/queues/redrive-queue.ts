/** Makes the dead jobs of a queue pending again. */
import { KafkaError } from "@samsa/client";
import { listQueueNames } from "@samsa/client/internals";
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";

export const redriveQueue = defineApiOperation({
  access: "write",
  input: Type.Object({ name: Type.String() }),
  async handle({ admin, kafka }, { name }) {
    if (!(await listQueueNames(admin)).includes(name))
      throw new KafkaError("UNKNOWN_TOPIC_OR_PARTITION", `the queue ${name} does not exist`);
    await using queue = kafka.queue(name);
    await queue.redrive();
    return [];
  },
});
