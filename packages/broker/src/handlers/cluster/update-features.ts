/**
 * UpdateFeatures (key 57): changes the feature levels of the cluster (KIP-584). Versions 0 to 2.
 *
 * 1: upgrade types, and validation only (KIP-778); 2: no results for single features (KIP-1022).
 */

import { defineControllerHandler } from "../controller-handler.ts";
import type { RequestHandler } from "../handler.ts";

export const updateFeaturesHandler: RequestHandler = defineControllerHandler("updateFeatures", {
  name: "UPDATE_FEATURES",
  versions: { lowest: 0, highest: 2 },
  operation: "ALTER",
});
