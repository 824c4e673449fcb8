/** The queues with their counts. A queue that cannot be read has the reason instead. */
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { readQueues } from "../../status/queue-status.ts";

export const listQueues = defineApiOperation({ access: "read", input: Type.Object({}), handle: readQueues });
