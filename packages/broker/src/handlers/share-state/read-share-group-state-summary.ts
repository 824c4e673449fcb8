/**
 * ReadShareGroupStateSummary (key 87): the progress of a share group in partitions. Versions 0 and 1.
 *
 * 1: the number of finished records after the start offset (KIP-1226).
 */
import { readShareStateSummaryApi } from "../../coordinators/share-states/share-state-apis.ts";
import type { RequestHandler } from "../handler.ts";
import { defineShareStateHandler } from "./share-state-handler.ts";

export const readShareGroupStateSummaryHandler: RequestHandler = defineShareStateHandler(
  "READ_SHARE_GROUP_STATE_SUMMARY",
  readShareStateSummaryApi,
);
