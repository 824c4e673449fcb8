/** DeleteShareGroupState (key 86): deletes the state of share partitions. Version 0. */
import { deleteShareStateApi } from "../../coordinators/share-states/share-state-apis.ts";
import type { RequestHandler } from "../handler.ts";
import { defineShareStateHandler } from "./share-state-handler.ts";

export const deleteShareGroupStateHandler: RequestHandler = defineShareStateHandler(
  "DELETE_SHARE_GROUP_STATE",
  deleteShareStateApi,
);
