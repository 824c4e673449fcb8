/**
 * ControllerRegistration (key 70): a controller registers its listeners and supported features with the active one
 * (KIP-919). Version 0.
 */

import { defineControllerHandler } from "../controller-handler.ts";
import type { RequestHandler } from "../handler.ts";

export const controllerRegistrationHandler: RequestHandler = defineControllerHandler("registerController", {
  name: "CONTROLLER_REGISTRATION",
  versions: { lowest: 0, highest: 0 },
  operation: "CLUSTER_ACTION",
});
