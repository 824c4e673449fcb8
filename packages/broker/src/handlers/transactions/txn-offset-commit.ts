/**
 * TxnOffsetCommit (key 28): offsets of a group that take effect when the transaction is committed. Versions 0 to 6.
 *
 * 2: leader epochs; 3: flexible, and the group member (KIP-447); 4: TRANSACTION_ABORTABLE; 5: the broker adds the
 * partition to the transaction (KIP-890); 6: topic ids, member epochs (KIP-1319).
 */
import {
  txnOffsetCommit as commit,
  type OffsetCommitTopicResponse,
  toPartitionSet,
  topicErrorResponses,
} from "@samsa/coordinator";
import { errorCode } from "@samsa/protocol";
import {
  type TxnOffsetCommitRequest,
  type TxnOffsetCommitRequestPartition,
  txnOffsetCommitRequest,
} from "@samsa/protocol/messages/txn-offset-commit-request";
import {
  type TxnOffsetCommitResponse,
  txnOffsetCommitResponse,
} from "@samsa/protocol/messages/txn-offset-commit-response";
import { mergeTopicResponses, type TopicWithId, validateOffsetTopics } from "../../coordinators/known-topics.ts";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { syncOnlyCopy } from "../../partitions/only-copy.ts";
import { defineHandler, type RequestResponseExchange } from "../handler.ts";
import type { NodeServices } from "../node-services.ts";

type Topics = readonly TopicWithId<TxnOffsetCommitRequestPartition>[];

const knowsLoadingVersion = 2;
const knowsAbortableVersion = 4;
const isAddedHereVersion = 5;
const topicIdVersion = 6;

export const txnOffsetCommitHandler = defineHandler({
  name: "TXN_OFFSET_COMMIT",
  request: txnOffsetCommitRequest,
  response: txnOffsetCommitResponse,
  versions: { lowest: 0, highest: 6 },
  authorize: ({ request: { transactionalId, groupId } }) => [
    { operation: "WRITE", resource: { type: "TRANSACTIONAL_ID", name: transactionalId } },
    { operation: "READ", resource: { type: "GROUP", name: groupId } },
  ],
  refuse: ({ request }, refusal) => ({ topics: topicErrorResponses(request.topics, refusal.errorCode) }),
  async handle(exchange, services) {
    const { request, version, connection } = exchange;
    const sorted = validateOffsetTopics(request.topics, services, {
      connection,
      usesTopicIds: version >= topicIdVersion,
    });
    const result = sorted.known.length === 0 ? [] : await commitKnown(exchange, services, sorted.known);
    exchange.respond({ topics: mergeTopicResponses(sorted.refused, result) });
  },
});

async function commitKnown(
  exchange: RequestResponseExchange<TxnOffsetCommitRequest, TxnOffsetCommitResponse>,
  services: NodeServices,
  topics: Topics,
): Promise<readonly OffsetCommitTopicResponse[]> {
  const { request, version } = exchange;
  const error = request.groupId === "" ? errorCode.INVALID_GROUP_ID : await admissionError(exchange, services);
  if (error !== errorCode.NONE) return topicErrorResponses(topics, errorForClient(error, version));
  const [result] = await Promise.all([
    services.groups.run(request.groupId, commit, { ...request, topics }, coordinatorRequestContext(exchange)),
    ...syncConsumed(services, topics),
  ]);
  if (!(await syncOffsets(services, request))) return topicErrorResponses(topics, errorCode.NOT_COORDINATOR);
  return result.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((each) => ({ ...each, errorCode: errorForClient(each.errorCode, version) })),
  }));
}

/** Like the transaction's other records. Resolves with false if the log has failed. */
async function syncOffsets(
  { groups: { topic }, transactions, partitions }: NodeServices,
  { groupId, transactionalId }: TxnOffsetCommitRequest,
): Promise<boolean> {
  const partition = partitions.get(topic.name, topic.partitionOf(groupId) ?? -1);
  if (partition === undefined) return false;
  if (transactions.isSyncedAtCommit(transactionalId, partition)) return true;
  return (await new Promise((done) => syncOnlyCopy(partition, partition.log.logEndOffset, done))) === errorCode.NONE;
}

/** The transaction's results would otherwise count records that a power failure takes from their topic. */
function* syncConsumed({ partitions }: NodeServices, topics: Topics): Generator<Promise<unknown>> {
  for (const { name, partitions: committed } of topics)
    for (const { partitionIndex, committedOffset } of committed) {
      const partition = partitions.get(name, partitionIndex);
      if (partition?.isLeader) yield new Promise((done) => syncOnlyCopy(partition, Number(committedOffset), done));
    }
}

/** The offsets must belong to the open transaction, like any of its records. */
async function admissionError(
  { request, version }: RequestResponseExchange<TxnOffsetCommitRequest, TxnOffsetCommitResponse>,
  { groups, transactions, partitions }: NodeServices,
): Promise<number> {
  const { name } = groups.topic;
  const partition = groups.topic.partitionOf(request.groupId);
  const here = partition === undefined ? undefined : partitions.get(name, partition);
  // Otherwise the partition would be added to the transaction without any records in it.
  if (partition === undefined || here?.isLeader !== true) return errorCode.NOT_COORDINATOR;
  const { transactionalId, producerEpoch } = request;
  const producerId = Number(request.producerId);
  if (here.log.hasOpenTransaction(producerId, producerEpoch)) return errorCode.NONE;
  const admission = await transactions.admission.admit({
    transactionalId,
    producerId,
    producerEpoch,
    partitions: toPartitionSet([{ name, partitions: [partition] }]),
    isAddedHere: version >= isAddedHereVersion,
    knowsAbortable: version >= knowsAbortableVersion,
  });
  const error = admission(name, partition);
  if (error === errorCode.NOT_LEADER_OR_FOLLOWER) return errorCode.NOT_COORDINATOR;
  // Kafka returns this error if the transaction coordinator did not respond.
  return error === errorCode.NETWORK_EXCEPTION ? errorCode.COORDINATOR_LOAD_IN_PROGRESS : error;
}

/** Old producers do not retry while a coordinator is loading, so they get another error. */
function errorForClient(error: number, version: number): number {
  const isUnknown = version < knowsLoadingVersion && error === errorCode.COORDINATOR_LOAD_IN_PROGRESS;
  return isUnknown ? errorCode.COORDINATOR_NOT_AVAILABLE : error;
}
