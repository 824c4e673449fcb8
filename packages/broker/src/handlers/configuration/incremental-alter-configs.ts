/**
 * IncrementalAlterConfigs (key 44): sets, removes, appends to or subtracts from dynamic configuration (KIP-339).
 * Versions 0 and 1.
 */
import { incrementalAlterConfigsRequest } from "@samsa/protocol/messages/incremental-alter-configs-request";
import { incrementalAlterConfigsResponse } from "@samsa/protocol/messages/incremental-alter-configs-response";
import { defineHandler } from "../handler.ts";
import { alterConfigResources } from "./altered-resources.ts";
import { alterLoggerLevels } from "./logger-levels.ts";

export const incrementalAlterConfigsHandler = defineHandler({
  name: "INCREMENTAL_ALTER_CONFIGS",
  request: incrementalAlterConfigsRequest,
  response: incrementalAlterConfigsResponse,
  versions: { lowest: 0, highest: 1 },
  authorize: "each item",
  async handle(exchange, services) {
    const { request, context, connection } = exchange;
    const send = (resources: typeof request.resources) =>
      services.controller.incrementalAlterConfigs({ ...request, resources }, context);
    const { results: responses, others } = alterLoggerLevels(request, connection, services);
    // A request with loggers alone is not sent to the controller.
    const altered =
      others.length === 0 && responses.length > 0
        ? { throttleTimeMs: 0, responses: [] }
        : await alterConfigResources({ ...request, resources: others, connection, send }, services);
    exchange.respond({ ...altered, responses: [...responses, ...altered.responses] });
  },
});
