/**
 * The state of share partitions by raw frames: each version of each API, and invalid requests. The rows depend on each
 * other; each version has its own group.
 */
import { deleteShareGroupStateRequest } from "@samsa/protocol/messages/delete-share-group-state-request";
import { deleteShareGroupStateResponse } from "@samsa/protocol/messages/delete-share-group-state-response";
import { initializeShareGroupStateRequest } from "@samsa/protocol/messages/initialize-share-group-state-request";
import { initializeShareGroupStateResponse } from "@samsa/protocol/messages/initialize-share-group-state-response";
import { readShareGroupStateRequest } from "@samsa/protocol/messages/read-share-group-state-request";
import { readShareGroupStateResponse } from "@samsa/protocol/messages/read-share-group-state-response";
import { readShareGroupStateSummaryRequest } from "@samsa/protocol/messages/read-share-group-state-summary-request";
import { readShareGroupStateSummaryResponse } from "@samsa/protocol/messages/read-share-group-state-summary-response";
import { writeShareGroupStateRequest } from "@samsa/protocol/messages/write-share-group-state-request";
import { writeShareGroupStateResponse } from "@samsa/protocol/messages/write-share-group-state-response";
import { type BrokerUnderTest, define } from "./raw-case.ts";

interface Results {
  readonly results: { topicId: string; partitions: { partition: number; errorMessage: string | null }[] }[];
}

/** Sorts the results, which Kafka returns in any order, and removes the error messages. */
function arrange({ results }: Results): void {
  results.sort((a, b) => a.partitions.length - b.partitions.length);
  for (const { partitions } of results) {
    partitions.sort((a, b) => a.partition - b.partition);
    for (const each of partitions) each.errorMessage = null;
  }
}

const unknownId = "QUFBQUFBQUFBQUFBQUFBQQ";

/** The same requests for each API, valid and invalid ones. */
function requests<Fields extends object>({ topicId }: BrokerUnderTest, groupId: string, fields: Fields) {
  const of = (partitions: object[], extra: object = {}) => ({ groupId, topics: [{ topicId, partitions }], ...extra });
  return {
    of,
    common: {
      one: of([{ partition: 0, ...fields }]),
      several: of([1, 9, -1].map((partition) => ({ partition, ...fields }))),
      unknownTopic: { groupId, topics: [{ topicId: unknownId, partitions: [{ partition: 0, ...fields }] }] },
      otherGroup: of([{ partition: 0, ...fields }], { groupId: `${groupId}:other` }),
      emptyGroup: of([{ partition: 0, ...fields }], { groupId: "" }),
      noTopics: of([], { topics: [] }),
      noPartitions: of([]),
    },
  };
}

const initialize = define({
  request: initializeShareGroupStateRequest,
  response: initializeShareGroupStateResponse,
  arrange,
  messages: (_version, side) => {
    const { of, common } = requests(side, "states-0", { stateEpoch: 2, startOffset: 4 });
    const { otherGroup: _, ...fields } = common;
    return {
      ...fields,
      older: of([{ partition: 0, stateEpoch: 1, startOffset: 0 }]),
      second: of([{ partition: 0, stateEpoch: 2, startOffset: 4 }], { groupId: "states-1" }),
    };
  },
});

const write = define({
  request: writeShareGroupStateRequest,
  response: writeShareGroupStateResponse,
  arrange,
  messages: (version, side) => {
    const stateBatches = [
      { firstOffset: 5, lastOffset: 6, deliveryState: 2, deliveryCount: 1 },
      { firstOffset: 6, lastOffset: 9, deliveryState: 0, deliveryCount: 2 },
    ];
    const update = { stateEpoch: 2, leaderEpoch: 0, startOffset: 5, stateBatches };
    const { of, common } = requests(side, `states-${version}`, update);
    return {
      ...common,
      olderState: of([{ partition: 0, ...update, stateEpoch: 1 }]),
      ...(version >= 1 ? { counted: of([{ partition: 0, ...update, deliveryCompleteCount: 2 }]) } : {}),
    };
  },
});

const read = define({
  request: readShareGroupStateRequest,
  response: readShareGroupStateResponse,
  arrange,
  messages: (_version, side) => {
    const { of, common } = requests(side, "states-1", { leaderEpoch: 3 });
    return {
      ...common,
      noLeader: of([{ partition: 0, leaderEpoch: -1 }]),
      olderLeader: of([{ partition: 0, leaderEpoch: 2 }]),
    };
  },
});

const readSummary = define({
  request: readShareGroupStateSummaryRequest,
  response: readShareGroupStateSummaryResponse,
  arrange,
  messages: (version, side) => requests(side, `states-${version}`, { leaderEpoch: 0 }).common,
});

const remove = define({
  request: deleteShareGroupStateRequest,
  response: deleteShareGroupStateResponse,
  arrange,
  messages: (_version, side) => requests(side, "states-1", {}).common,
});

export const shareStateCases = [initialize, write, read, readSummary, remove];
