/**
 * BrokerRegistration (key 62): a broker joins the cluster, with its listeners, directories and supported features
 * (KIP-631). Versions 0 to 4.
 *
 * 1: migration from ZooKeeper; 2: log directories (KIP-858); 3: the previous broker epoch (KIP-966); 4: features with
 * minimum level 0.
 */

import { defineControllerHandler } from "../controller-handler.ts";
import type { RequestHandler } from "../handler.ts";

export const brokerRegistrationHandler: RequestHandler = defineControllerHandler("registerBroker", {
  name: "BROKER_REGISTRATION",
  versions: { lowest: 0, highest: 4 },
  operation: "CLUSTER_ACTION",
});
