/**
 * FetchSnapshot (key 59): a part of a metadata snapshot, for a replica whose log ends before the leader's begins
 * (KIP-630). Versions 0 and 1.
 *
 * 1: the replica's directory id (KIP-853).
 */
import { fetchSnapshotRequest } from "@samsa/protocol/messages/fetch-snapshot-request";
import { fetchSnapshotResponse } from "@samsa/protocol/messages/fetch-snapshot-response";
import { clusterResource } from "../../authorization/authorizer.ts";
import { defineHandler } from "../handler.ts";
import { quorumRequestContext } from "./quorum-context.ts";

export const fetchSnapshotHandler = defineHandler({
  name: "FETCH_SNAPSHOT",
  request: fetchSnapshotRequest,
  response: fetchSnapshotResponse,
  versions: { lowest: 0, highest: 1 },
  authorize: () => [{ operation: "CLUSTER_ACTION", resource: clusterResource }],
  refuse: (_exchange, { errorCode }) => ({ errorCode }),
  async handle(exchange, { raft }) {
    exchange.respond(await raft.requests.fetchSnapshot(exchange.request, quorumRequestContext(exchange)));
  },
});
