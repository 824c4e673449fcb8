/** The client combines the responses of several brokers, some of which know more than others. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { decodeMessage, encodeMessage, randomUuid } from "@samsa/protocol";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { type ClusterMetadata, emptyClusterMetadata, mergeMetadataResponse } from "./cluster-metadata.ts";

function reported(before: ClusterMetadata, topicId: string, leaderId: number, leaderEpoch: number): ClusterMetadata {
  const version = metadataResponse.highestVersion;
  const partitions = [{ partitionIndex: 0, leaderId, leaderEpoch }];
  const bytes = encodeMessage(metadataResponse, version, { topics: [{ name: "orders", topicId, partitions }] });
  return mergeMetadataResponse(before, decodeMessage(metadataResponse, version, bytes), false);
}

test("stale metadata does not restore an earlier leader, and a recreated topic resets its leader epochs", () => {
  const leaderOf = ({ topics }: ClusterMetadata) => topics.get("orders")?.partitions[0]?.leader;
  const [id, newId] = [randomUuid(Buffer.alloc(16, 1)), randomUuid(Buffer.alloc(16, 2))];
  const now = reported(reported(emptyClusterMetadata, id, 1, 4), id, 2, 5);
  assert.equal(leaderOf(now), 2);
  assert.equal(leaderOf(reported(now, id, 1, 4)), 2);
  assert.equal(leaderOf(reported(now, id, 3, 6)), 3);
  assert.equal(leaderOf(reported(now, newId, 1, 0)), 1);
});
