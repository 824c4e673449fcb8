/** CreatePartitions (key 37): adds partitions to existing topics (KIP-195). Versions 0 to 3; 2: flexible. */
import { createPartitionsRequest } from "@samsa/protocol/messages/create-partitions-request";
import { createPartitionsResponse } from "@samsa/protocol/messages/create-partitions-response";
import { authorizationErrors } from "../../authorization/authorizer.ts";
import { splitByPermission } from "../../authorization/permitted-items.ts";
import { defineHandler } from "../handler.ts";

export const createPartitionsHandler = defineHandler({
  name: "CREATE_PARTITIONS",
  request: createPartitionsRequest,
  response: createPartitionsResponse,
  versions: { lowest: 0, highest: 3 },
  authorize: "each item",
  async handle(exchange, { controller, partitions }) {
    const { request, context, connection } = exchange;
    const { permitted, refused } = splitByPermission(request.topics, ({ name }) =>
      connection.allows("ALTER", { type: "TOPIC", name }),
    );
    const { results, throttleTimeMs } = await controller.createPartitions({ ...request, topics: permitted }, context);
    await partitions.settled();
    exchange.respond({
      throttleTimeMs,
      results: [...results, ...refused.map(({ name }) => ({ name, ...authorizationErrors.TOPIC }))],
    });
  },
});
