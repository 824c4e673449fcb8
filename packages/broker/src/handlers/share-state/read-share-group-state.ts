/** ReadShareGroupState (key 84): a new partition leader loads the state of share partitions. Version 0. */
import { readShareStateApi } from "../../coordinators/share-states/share-state-apis.ts";
import type { RequestHandler } from "../handler.ts";
import { defineShareStateHandler } from "./share-state-handler.ts";

export const readShareGroupStateHandler: RequestHandler = defineShareStateHandler(
  "READ_SHARE_GROUP_STATE",
  readShareStateApi,
);
