/** All connectors of the Connect worker by name, with their state and their lag. */

import { permittedTopics } from "@samsa/client/internals";
import { Type } from "typebox";
import { requireConnectWorker } from "../../connect-worker.ts";
import { defineApiOperation } from "../../operation.ts";
import { readConnectors } from "../../status/connector-status.ts";

export const listConnectors = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  needs: () => ({ cluster: ["Describe"] }),
  async handle(context) {
    const connectors = await readConnectors(context, requireConnectWorker(context));
    const named = connectors.flatMap(({ topics }) => topics);
    const visible = await permittedTopics(context.kafka, named, "DESCRIBE");
    return connectors.map(({ deadLetterTopic: _, ...connector }) => ({
      ...connector,
      topics: connector.topics.filter((topic) => visible.has(topic)),
    }));
  },
});
