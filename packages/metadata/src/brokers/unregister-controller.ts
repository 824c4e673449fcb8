/**
 * UnregisterController: removes the registration of a controller that will not return, so that it no longer blocks
 * feature upgrades. Version 0.
 */
import { errorCode } from "@samsa/protocol";
import type { UnregisterControllerRequest } from "@samsa/protocol/messages/unregister-controller-request";
import type { UnregisterControllerResponse } from "@samsa/protocol/messages/unregister-controller-response";
import { unregisterControllerMetadataLevel } from "../features/feature-levels.ts";
import { metadataVersionFeature } from "../image/features-image.ts";
import {
  type ApiError,
  type ControllerOperation,
  type ControllerState,
  invalidRequestError,
} from "../operation/control-operation.ts";

export const unregisterController: ControllerOperation<UnregisterControllerRequest, UnregisterControllerResponse> = {
  handle(state, { controllerId }) {
    const error = refusal(state, controllerId);
    if (error !== undefined) return { records: [], response: response(error) };
    return {
      records: [{ type: "UnregisterControllerRecord", version: 0, message: { controllerId } }],
      response: response({ code: errorCode.NONE, message: null }),
    };
  },
  refuse: (_request, error) => response(error),
};

function refusal({ config, image }: ControllerState, controllerId: number): ApiError | undefined {
  if (controllerId === config.nodeId) {
    return invalidRequestError("Controller cannot unregister itself while it is active.");
  }
  if (image.features.level(metadataVersionFeature) < unregisterControllerMetadataLevel) {
    const message = "The current MetadataVersion is too old to support controller unregistration.";
    return { code: errorCode.UNSUPPORTED_VERSION, message };
  }
  if (image.cluster.controllers.has(controllerId)) return undefined;
  const message = `Controller ID ${controllerId} is not currently registered.`;
  return { code: errorCode.CONTROLLER_ID_NOT_REGISTERED, message };
}

function response({ code, message }: ApiError): UnregisterControllerResponse {
  return { throttleTimeMs: 0, errorCode: code, errorMessage: message };
}
