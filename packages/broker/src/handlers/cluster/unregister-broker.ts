/** UnregisterBroker (key 64): removes the registration of a broker that will not come back (KIP-746). Version 0. */

import { defineControllerHandler } from "../controller-handler.ts";
import type { RequestHandler } from "../handler.ts";

export const unregisterBrokerHandler: RequestHandler = defineControllerHandler("unregisterBroker", {
  name: "UNREGISTER_BROKER",
  versions: { lowest: 0, highest: 0 },
  operation: "ALTER",
});
