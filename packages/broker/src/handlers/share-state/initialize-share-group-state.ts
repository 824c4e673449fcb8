/**
 * InitializeShareGroupState (key 83): initializes the state of share partitions, at an offset or at the one where the
 * group's first fetch will begin. Version 0.
 */
import { initializeShareStateApi } from "../../coordinators/share-states/share-state-apis.ts";
import type { RequestHandler } from "../handler.ts";
import { defineShareStateHandler } from "./share-state-handler.ts";

export const initializeShareGroupStateHandler: RequestHandler = defineShareStateHandler(
  "INITIALIZE_SHARE_GROUP_STATE",
  initializeShareStateApi,
);
