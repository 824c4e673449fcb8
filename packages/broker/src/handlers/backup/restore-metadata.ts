/** RestoreMetadata (key 1012, Samsa's own): the changes of a restore that Kafka's APIs cannot make. Version 0. */
import { defineControllerHandler } from "../controller-handler.ts";
import type { RequestHandler } from "../handler.ts";

export const restoreMetadataHandler: RequestHandler = defineControllerHandler("restoreMetadata", {
  name: "RESTORE_METADATA",
  versions: { lowest: 0, highest: 0 },
  operation: ["CLUSTER_ACTION", "ALTER"],
});
