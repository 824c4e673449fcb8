/** AllocateProducerIds (key 67): allocates the next block of producer ids to a broker (KIP-730). Version 0. */

import { defineControllerHandler } from "../controller-handler.ts";
import type { RequestHandler } from "../handler.ts";

export const allocateProducerIdsHandler: RequestHandler = defineControllerHandler("allocateProducerIds", {
  name: "ALLOCATE_PRODUCER_IDS",
  versions: { lowest: 0, highest: 0 },
  operation: "CLUSTER_ACTION",
});
