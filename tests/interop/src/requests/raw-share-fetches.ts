/**
 * Records of a share group by raw frames: a member acquires and acknowledges them, and invalid requests are refused.
 *
 * Each version has its own group, which starts at a known offset. ShareAcknowledge continues the sessions that
 * ShareFetch has opened.
 */
import type { Encodable } from "@samsa/protocol";
import { alterShareGroupOffsetsRequest } from "@samsa/protocol/messages/alter-share-group-offsets-request";
import { alterShareGroupOffsetsResponse } from "@samsa/protocol/messages/alter-share-group-offsets-response";
import { shareAcknowledgeRequest } from "@samsa/protocol/messages/share-acknowledge-request";
import { shareAcknowledgeResponse } from "@samsa/protocol/messages/share-acknowledge-response";
import { type ShareFetchRequest, shareFetchRequest } from "@samsa/protocol/messages/share-fetch-request";
import { shareFetchResponse } from "@samsa/protocol/messages/share-fetch-response";
import { type BrokerUnderTest, define } from "./raw-case.ts";

const memberId = "AAAAAAAAAAAAAAAAAAAAAQ";
const startOffset = 3;
const [accept, release, reject] = [1, 2, 3];
/** Acquires all records of a batch at once. */
const limits = { maxWaitMs: 500, minBytes: 1, maxBytes: 1_000_000, maxRecords: 5, batchSize: 5 };

const begin = define({
  request: alterShareGroupOffsetsRequest,
  response: alterShareGroupOffsetsResponse,
  messages: () =>
    Object.fromEntries(
      [1, 2].map((version) => {
        const topics = [{ topicName: "raw", partitions: [{ partitionIndex: 0, startOffset }] }];
        return [`fetched${version}`, { groupId: `fetched-${version}`, topics }];
      }),
    ),
});

/** Acknowledges records from `firstOffset` on, each with its type. */
function acknowledged(side: BrokerUnderTest, firstOffset: number, ...acknowledgeTypes: number[]) {
  const batch = { firstOffset, lastOffset: firstOffset + acknowledgeTypes.length - 1, acknowledgeTypes };
  return { topics: [{ topicId: side.topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches: [batch] }] }] };
}

const fetch = define({
  request: shareFetchRequest,
  response: shareFetchResponse,
  // Kafka returns no records while it loads the state of the share partition.
  isEarly: ({ responses }, name) => name === "opens" && responses[0]?.partitions[0]?.acquiredRecords.length === 0,
  messages: (version, side) => {
    const request = (shareSessionEpoch: number, extra: Encodable<ShareFetchRequest> = {}) => ({
      ...{ groupId: `fetched-${version}`, memberId, shareSessionEpoch, ...limits, ...extra },
    });
    const all = { topics: [{ topicId: side.topicId, partitions: [{ partitionIndex: 0 }] }] };
    return {
      noSession: request(1),
      closesNothing: request(-1),
      acknowledgesAtOnce: request(0, acknowledged(side, startOffset, accept)),
      opens: request(0, all),
      wrongEpoch: request(7),
      acknowledges: request(1, acknowledged(side, startOffset, accept, release)),
    };
  },
});

const acknowledge = define({
  request: shareAcknowledgeRequest,
  response: shareAcknowledgeResponse,
  messages: (version, side) => {
    const request = (shareSessionEpoch: number, extra = {}) => ({
      ...{ groupId: `fetched-${version}`, memberId, shareSessionEpoch, ...extra },
    });
    return {
      noSession: { ...request(1), memberId: "AAAAAAAAAAAAAAAAAAAAAg" },
      opens: request(0),
      wrongEpoch: request(9),
      rejects: request(2, acknowledged(side, startOffset + 2, reject)),
      unknownType: request(3, acknowledged(side, startOffset + 3, 9)),
      notAcquired: request(4, acknowledged(side, 1000, accept)),
      closes: request(-1),
      closesAgain: request(-1),
    };
  },
});

export const shareFetchCases = [begin, fetch, acknowledge];
