/**
 * ElectLeaders (key 43): elects the preferred replica (KIP-183), or the most complete live one if no in-sync
 * replica is left (KIP-460). Versions 0 to 2.
 *
 * 1: the election type; 2: flexible.
 */

import { defineControllerHandler } from "../controller-handler.ts";
import type { RequestHandler } from "../handler.ts";

export const electLeadersHandler: RequestHandler = defineControllerHandler("electLeaders", {
  name: "ELECT_LEADERS",
  versions: { lowest: 0, highest: 2 },
  operation: "ALTER",
});
