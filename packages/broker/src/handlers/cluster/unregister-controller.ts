/** UnregisterController (key 94): removes the registration of a controller that will not come back. Version 0. */

import { defineControllerHandler } from "../controller-handler.ts";
import type { RequestHandler } from "../handler.ts";

export const unregisterControllerHandler: RequestHandler = defineControllerHandler("unregisterController", {
  name: "UNREGISTER_CONTROLLER",
  versions: { lowest: 0, highest: 0 },
  operation: "ALTER",
});
