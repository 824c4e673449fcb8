/**
 * WriteShareGroupState (key 85): partition leaders store the state of share partitions. Versions 0 and 1.
 *
 * 1: the number of finished records after the start offset (KIP-1226).
 */
import { writeShareStateApi } from "../../coordinators/share-states/share-state-apis.ts";
import type { RequestHandler } from "../handler.ts";
import { defineShareStateHandler } from "./share-state-handler.ts";

export const writeShareGroupStateHandler: RequestHandler = defineShareStateHandler(
  "WRITE_SHARE_GROUP_STATE",
  writeShareStateApi,
);
