/** RestoreMetadata (key 1012, Samsa's own): adds the SCRAM credentials of a backup, and reserves producer ids. Version 0. */
import { defineControllerHandler } from "../controller-handler.ts";
import type { RequestHandler } from "../handler.ts";

export const restoreMetadataHandler: RequestHandler = defineControllerHandler("restoreMetadata", {
  name: "RESTORE_METADATA",
  versions: { lowest: 0, highest: 0 },
  operation: "ALTER",
});
