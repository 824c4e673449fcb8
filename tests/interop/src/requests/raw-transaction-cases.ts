/**
 * Transactions by raw frames. The rows depend on each other: InitProducerId creates a producer for each version of the
 * other APIs, and AddPartitionsToTxn begins their transactions, which the next ones write to, end, describe and list.
 */
import { addOffsetsToTxnRequest } from "@samsa/protocol/messages/add-offsets-to-txn-request";
import { addOffsetsToTxnResponse } from "@samsa/protocol/messages/add-offsets-to-txn-response";
import { addPartitionsToTxnRequest } from "@samsa/protocol/messages/add-partitions-to-txn-request";
import {
  type AddPartitionsToTxnResponseAddPartitionsToTxnTopicResult,
  addPartitionsToTxnResponse,
} from "@samsa/protocol/messages/add-partitions-to-txn-response";
import { describeTransactionsRequest } from "@samsa/protocol/messages/describe-transactions-request";
import { describeTransactionsResponse } from "@samsa/protocol/messages/describe-transactions-response";
import { endTxnRequest } from "@samsa/protocol/messages/end-txn-request";
import { endTxnResponse } from "@samsa/protocol/messages/end-txn-response";
import { initProducerIdRequest } from "@samsa/protocol/messages/init-producer-id-request";
import { initProducerIdResponse } from "@samsa/protocol/messages/init-producer-id-response";
import { listTransactionsRequest } from "@samsa/protocol/messages/list-transactions-request";
import { listTransactionsResponse } from "@samsa/protocol/messages/list-transactions-response";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { txnOffsetCommitRequest } from "@samsa/protocol/messages/txn-offset-commit-request";
import { txnOffsetCommitResponse } from "@samsa/protocol/messages/txn-offset-commit-response";
import { buildRecordBatch } from "@samsa/protocol/records";
import { type BrokerUnderTest, define, type Producer } from "./raw-case.ts";

/** One transactional id for each version of an API. */
const idsOf = (api: string, lowest: number, highest: number): string[] =>
  Array.from({ length: highest - lowest + 1 }, (_, index) => `${api}-${lowest + index}`);
const writers = idsOf("writes", 3, 13);
const enders = idsOf("ends", 0, 5);
const prepared = [...idsOf("adds", 0, 5), ...idsOf("offsets", 0, 5), ...writers, ...enders];

const nobody: Producer = { producerId: 1_000_000, producerEpoch: 0 };
const producerOf = (side: BrokerUnderTest, transactionalId: string): Producer =>
  side.producers.get(transactionalId) ?? nobody;
/** The same producer with the next epoch. */
const later = ({ producerId, producerEpoch }: Producer): Producer => ({ producerId, producerEpoch: producerEpoch + 1 });
const byPartition = (topics: AddPartitionsToTxnResponseAddPartitionsToTxnTopicResult[]): void => {
  topics.sort((a, b) => (a.name < b.name ? -1 : 1));
  for (const topic of topics) topic.resultsByPartition.sort((a, b) => a.partitionIndex - b.partitionIndex);
};

const initProducerId = define({
  request: initProducerIdRequest,
  response: initProducerIdResponse,
  messages: (version, side) => {
    const begin = (transactionalId: string, extra: object = {}) => ({
      ...{ transactionalId, transactionTimeoutMs: 300_000, ...extra },
    });
    const own = `begins-${version}`;
    const known = producerOf(side, own);
    return {
      new: begin(own),
      next: begin(own),
      withoutId: begin(""),
      longTimeout: begin(own, { transactionTimeoutMs: 900_001 }),
      noTimeout: begin(own, { transactionTimeoutMs: 0 }),
      ...(version >= 3
        ? {
            goesOn: begin(own, known),
            halfNamed: begin(own, { producerId: known.producerId }),
            ahead: begin(own, later(known)),
            other: begin(own, nobody),
            otherIsNew: begin(`${own}-new`, nobody),
          }
        : {}),
      ...(version === 5 ? Object.fromEntries(prepared.map((id) => [`prepares ${id}`, begin(id)])) : {}),
    };
  },
});

const topics = [{ name: "raw", partitions: [1] }];

const addPartitionsToTxn = define({
  request: addPartitionsToTxnRequest,
  response: addPartitionsToTxnResponse,
  arrange: ({ resultsByTopicV3AndBelow, resultsByTransaction }) => {
    byPartition(resultsByTopicV3AndBelow);
    resultsByTransaction.sort((a, b) => (a.transactionalId < b.transactionalId ? -1 : 1));
    for (const { topicResults } of resultsByTransaction) byPartition(topicResults);
  },
  messages: (version, side) => {
    const own = `adds-${version}`;
    const add = (transactionalId = own, producer = producerOf(side, transactionalId), added = topics, extra = {}) =>
      version <= 3
        ? {
            v3AndBelowTransactionalId: transactionalId,
            v3AndBelowProducerId: producer.producerId,
            v3AndBelowProducerEpoch: producer.producerEpoch,
            v3AndBelowTopics: added,
          }
        : { transactions: [{ transactionalId, ...producer, topics: added, ...extra }] };
    const known = producerOf(side, own);
    const verify = (...partitions: number[]) => add(own, known, [{ name: "raw", partitions }], { verifyOnly: true });
    return {
      ...(version >= 4 ? { verifiedBefore: verify(0) } : {}),
      one: add(),
      again: add(),
      more: add(own, known, [{ name: "raw", partitions: [0, 1] }]),
      unknownTopic: add(own, known, [...topics, { name: "missing", partitions: [0] }]),
      unknownPartition: add(own, known, [{ name: "raw", partitions: [0, 9] }]),
      internalTopic: add(own, known, [{ name: "__consumer_offsets", partitions: [0] }]),
      ahead: add(own, later(known)),
      other: add(own, nobody),
      unknownId: add("unknown", nobody),
      withoutId: add("", nobody),
      ...(version >= 4 ? { verified: verify(0, 1) } : {}),
      ...(version === 3
        ? Object.fromEntries([...writers.slice(0, 9), ...enders].map((id) => [`opens ${id}`, add(id)]))
        : {}),
    };
  },
});

const addOffsetsToTxn = define({
  request: addOffsetsToTxnRequest,
  response: addOffsetsToTxnResponse,
  messages: (version, side) => {
    const own = `offsets-${version}`;
    const known = producerOf(side, own);
    const add = (producer = known, transactionalId = own) => ({ transactionalId, ...producer, groupId: "g" });
    return { one: add(), again: add(), ahead: add(later(known)), other: add(nobody), withoutId: add(nobody, "") };
  },
});

const txnOffsetCommit = define({
  request: txnOffsetCommitRequest,
  response: txnOffsetCommitResponse,
  messages: (version, side) => {
    const own = `offsets-${version}`;
    const known = producerOf(side, own);
    const partition = { partitionIndex: 0, committedOffset: 5, committedMetadata: "note" };
    const commit = (extra: object = {}, name = "raw", partitions: object[] = [partition]) => ({
      ...{ transactionalId: own, groupId: "g", ...known, topics: [{ name, partitions }], ...extra },
    });
    return {
      committed: commit(),
      unknownPartition: commit({}, "raw", [{ ...partition, partitionIndex: 9 }, partition]),
      unknownTopic: commit({}, "missing"),
      longMetadata: commit({}, "raw", [{ ...partition, committedMetadata: "x".repeat(4_097) }]),
      nothing: commit({ topics: [] }),
      notAdded: commit({ groupId: "h" }),
      emptyGroup: commit({ groupId: "" }),
      ahead: commit(later(known)),
      other: commit(nobody),
      unknownId: commit({ ...nobody, transactionalId: "unknown" }),
      ...(version >= 3 ? { generation: commit({ generationIdOrMemberEpoch: 1, memberId: "m" }) } : {}),
    };
  },
});

const produce = define({
  request: produceRequest,
  response: produceResponse,
  arrange: ({ responses }) => {
    // Error messages differ between the brokers.
    for (const { partitionResponses } of responses)
      for (const each of partitionResponses) if (each.errorMessage !== null) each.errorMessage = "words";
  },
  messages: (version, side) => {
    const own = `writes-${version}`;
    const known = producerOf(side, own);
    const write = (index: number, baseSequence = 0, producer = known, transactionalId = own) => {
      const records = buildRecordBatch({
        ...{ ...producer, baseSequence, isTransactional: true },
        records: [{ timestamp: 1_700_000_000_000, key: null, value: Buffer.from("value") }],
      });
      const topic = version >= 13 ? { topicId: side.topicId } : { name: "raw" };
      const topicData = [{ ...topic, partitionData: [{ index, records }] }];
      return { transactionalId, acks: -1, timeoutMs: 5000, topicData };
    };
    return {
      added: write(1),
      next: write(1, 1),
      notAdded: write(0),
      ahead: write(0, 0, later(known)),
      other: write(0, 0, nobody),
      unknownId: write(0, 0, nobody, "unknown"),
    };
  },
});

const endTxn = define({
  request: endTxnRequest,
  response: endTxnResponse,
  messages: (version, side) => {
    const own = `ends-${version}`;
    const known = producerOf(side, own);
    const end = (committed: boolean, producer = known, transactionalId = own) => ({
      ...{ transactionalId, ...producer, committed },
    });
    const before = { producerId: known.producerId, producerEpoch: known.producerEpoch - 1 };
    return {
      ahead: end(true, later(known)),
      other: end(true, nobody),
      unknownId: end(true, nobody, "unknown"),
      withoutId: end(true, nobody, ""),
      commit: end(true),
      commitAgain: end(true, version >= 5 ? before : known),
      abortInstead: end(false, version >= 5 ? before : known),
      commitNothing: end(true, producerOf(side, "begins-5"), "begins-5"),
      abortNothing: end(false),
      commitAfterAbort: end(true),
    };
  },
});

const describeTransactions = define({
  request: describeTransactionsRequest,
  response: describeTransactionsResponse,
  arrange: ({ transactionStates }) => {
    for (const state of transactionStates) for (const topic of state.topics) topic.partitions.sort();
  },
  messages: () => ({
    open: { transactionalIds: ["adds-0", "offsets-0"] },
    ended: { transactionalIds: ["ends-0", "ends-5"] },
    idle: { transactionalIds: ["begins-0"] },
    unknown: { transactionalIds: ["unknown", ""] },
    none: { transactionalIds: [] },
  }),
});

const listTransactions = define({
  request: listTransactionsRequest,
  response: listTransactionsResponse,
  arrange: ({ transactionStates, unknownStateFilters }) => {
    transactionStates.sort((a, b) => (a.transactionalId < b.transactionalId ? -1 : 1));
    unknownStateFilters.sort();
  },
  messages: (version, side) => ({
    all: {},
    open: { stateFilters: ["Ongoing"] },
    unknownState: { stateFilters: ["Empty", "Asleep", "Dead", "ongoing"] },
    producer: { producerIdFilters: [producerOf(side, "begins-0").producerId] },
    unknownProducer: { producerIdFilters: [nobody.producerId] },
    ...(version >= 1 ? { justBegun: { durationFilter: 3_600_000 }, anyDuration: { durationFilter: 0 } } : {}),
    ...(version >= 2
      ? {
          pattern: { transactionalIdPattern: "begins-.*" },
          partOfAnId: { transactionalIdPattern: "begins" },
          emptyPattern: { transactionalIdPattern: "" },
          badPattern: { transactionalIdPattern: "(" },
        }
      : {}),
  }),
});

export const transactionCases = [
  initProducerId,
  addPartitionsToTxn,
  addOffsetsToTxn,
  txnOffsetCommit,
  produce,
  endTxn,
  describeTransactions,
  listTransactions,
];
