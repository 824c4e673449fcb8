/**
 * AlterConfigs, the older way to change dynamic configuration: keys that the request does not name are deleted. The
 * rest works as in IncrementalAlterConfigs.
 */
import type {
  AlterConfigsRequest,
  AlterConfigsRequestAlterConfigsResource,
} from "@samsa/protocol/messages/alter-configs-request";
import type { AlterConfigsResponse } from "@samsa/protocol/messages/alter-configs-response";
import type { IncrementalAlterConfigsRequestAlterConfigsResource } from "@samsa/protocol/messages/incremental-alter-configs-request";
import type { ConfigurationsImage } from "../image/configurations-image.ts";
import type { ControllerOperation } from "../operation/control-operation.ts";
import { incrementalAlterConfigs } from "./configuration-control.ts";
import { alterConfigOp, alterConfigsResourceResponse } from "./configuration-operations.ts";

export const alterConfigs: ControllerOperation<AlterConfigsRequest, AlterConfigsResponse> = {
  handle(state, request, context) {
    const { configurations } = state.image;
    const resources = request.resources.map((resource) => toIncrementalAlterConfigs(resource, configurations));
    // A diskless node has set this key by itself, so clients do not know that they would have to repeat it.
    const isKept = ({ name, configOperation }: { name: string; configOperation: number }): boolean =>
      state.config.isDiskless === true && name === "remote.storage.enable" && configOperation === alterConfigOp.delete;
    const changed = resources.map((each) => ({ ...each, configs: each.configs.filter((config) => !isKept(config)) }));
    return incrementalAlterConfigs.handle(state, { ...request, resources: changed }, context);
  },
  refuse: ({ resources }, error) => ({
    throttleTimeMs: 0,
    responses: resources.map((resource) => alterConfigsResourceResponse(resource, error)),
  }),
};

/** Converts the request to the equivalent IncrementalAlterConfigs request. */
export function toIncrementalAlterConfigs(
  { resourceType, resourceName, configs }: AlterConfigsRequestAlterConfigsResource,
  configurations: ConfigurationsImage,
): IncrementalAlterConfigsRequestAlterConfigsResource {
  const named = new Set(configs.map(({ name }) => name));
  const others = [...configurations.properties(resourceType, resourceName).keys()].filter((name) => !named.has(name));
  return {
    resourceType,
    resourceName,
    configs: [
      ...configs.map((config) => ({ ...config, configOperation: alterConfigOp.set })),
      ...others.map((name) => ({ name, value: null, configOperation: alterConfigOp.delete })),
    ],
  };
}
