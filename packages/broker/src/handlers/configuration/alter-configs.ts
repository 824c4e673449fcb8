/**
 * AlterConfigs (key 33): replaces the whole dynamic configuration of a resource; keys that are not named return to
 * their defaults. Deprecated in favour of IncrementalAlterConfigs. Versions 0 to 2; 2: flexible.
 */
import { toIncrementalAlterConfigs } from "@samsa/metadata";
import { alterConfigsRequest } from "@samsa/protocol/messages/alter-configs-request";
import { alterConfigsResponse } from "@samsa/protocol/messages/alter-configs-response";
import { defineHandler } from "../handler.ts";
import { alterConfigResources } from "./altered-resources.ts";

export const alterConfigsHandler = defineHandler({
  name: "ALTER_CONFIGS",
  request: alterConfigsRequest,
  response: alterConfigsResponse,
  versions: { lowest: 0, highest: 2 },
  authorize: "each item",
  async handle(exchange, services) {
    const { request, context, connection } = exchange;
    const { configurations } = services.partitions.visible;
    // The request goes to the controller unconverted: only it knows what is set at that moment.
    const named = new Map(
      request.resources.map((resource) => [toIncrementalAlterConfigs(resource, configurations), resource]),
    );
    const altered = {
      resources: [...named.keys()],
      validateOnly: request.validateOnly,
      connection,
      send: (valid: readonly object[]) => {
        const isValid = new Set(valid);
        const resources = [...named].filter(([each]) => isValid.has(each)).map(([, resource]) => resource);
        return services.controller.alterConfigs({ ...request, resources }, context);
      },
    };
    exchange.respond(await alterConfigResources(altered, services));
  },
});
