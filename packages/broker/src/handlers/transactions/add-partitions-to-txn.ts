/**
 * AddPartitionsToTxn (key 24): adds partitions to a producer's transaction, all of them or none. Versions 0 to 5.
 *
 * Up to version 3 clients send it, for one transaction; from 4 on brokers do, for several, either to add partitions for
 * clients that leave it to them (KIP-890), or only to verify that the partitions were added. 2: PRODUCER_FENCED; 3:
 * flexible; 5: TRANSACTION_ABORTABLE.
 */
import {
  fencedErrorForVersion,
  listPartitions,
  listTopics,
  type PartitionSet,
  toPartitionSet,
  verifyPartitionsInTransaction,
} from "@samsa/coordinator";
import { errorCode, type Int64 } from "@samsa/protocol";
import {
  type AddPartitionsToTxnRequest,
  type AddPartitionsToTxnRequestAddPartitionsToTxnTopic,
  addPartitionsToTxnRequest,
} from "@samsa/protocol/messages/add-partitions-to-txn-request";
import {
  type AddPartitionsToTxnResponse,
  addPartitionsToTxnResponse,
} from "@samsa/protocol/messages/add-partitions-to-txn-response";
import { clusterResource } from "../../authorization/authorizer.ts";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { isInternalTopic } from "../../topics/internal-topics.ts";
import { defineHandler, type RequestResponseExchange } from "../handler.ts";
import type { NodeServices } from "../node-services.ts";

const knowsFencedVersion = 2;
const ofBrokersVersion = 4;
const raisedEpochVersion = 2;

type AddExchange = RequestResponseExchange<AddPartitionsToTxnRequest, AddPartitionsToTxnResponse>;

interface Addition {
  readonly transactionalId: string;
  readonly producerId: Int64;
  readonly producerEpoch: number;
  readonly verifyOnly: boolean;
  readonly topics: readonly AddPartitionsToTxnRequestAddPartitionsToTxnTopic[];
}

type ErrorOf = (topic: string, partition: number) => number;

export const addPartitionsToTxnHandler = defineHandler({
  name: "ADD_PARTITIONS_TO_TXN",
  request: addPartitionsToTxnRequest,
  response: addPartitionsToTxnResponse,
  versions: { lowest: 0, highest: 5 },
  authorize: ({ version, request }) => [
    version >= ofBrokersVersion
      ? { operation: "CLUSTER_ACTION", resource: clusterResource }
      : { operation: "WRITE", resource: { type: "TRANSACTIONAL_ID", name: request.v3AndBelowTransactionalId } },
  ],
  refuse({ version, request }, { errorCode: error }) {
    if (version >= ofBrokersVersion) return { errorCode: error };
    return { resultsByTopicV3AndBelow: resultsOf(toPartitionSet(request.v3AndBelowTopics), () => error) };
  },
  async handle(exchange, services) {
    const { request, version } = exchange;
    if (version < ofBrokersVersion) {
      exchange.respond({ resultsByTopicV3AndBelow: await add(exchange, services, ofClient(request)) });
      return;
    }
    const results = request.transactions.map(async (addition) => {
      return { transactionalId: addition.transactionalId, topicResults: await add(exchange, services, addition) };
    });
    exchange.respond({ resultsByTransaction: await Promise.all(results) });
  },
});

function ofClient(request: AddPartitionsToTxnRequest): Addition {
  return {
    transactionalId: request.v3AndBelowTransactionalId,
    producerId: request.v3AndBelowProducerId,
    producerEpoch: request.v3AndBelowProducerEpoch,
    verifyOnly: false,
    topics: request.v3AndBelowTopics,
  };
}

async function add(exchange: AddExchange, services: NodeServices, addition: Addition) {
  const partitions = toPartitionSet(addition.topics);
  const objection = objectionTo(exchange, services);
  const isFaulty = listPartitions(partitions).some((at) => objection(at.topic, at.partition) !== errorCode.NONE);
  if (!isFaulty) return resultsOf(partitions, await send(exchange, services, addition, partitions));
  return resultsOf(partitions, (topic, partition) => objection(topic, partition) || errorCode.OPERATION_NOT_ATTEMPTED);
}

/** Returns why a partition cannot be added, whatever the state of the transaction. */
function objectionTo({ version, connection }: AddExchange, { partitions }: NodeServices): ErrorOf {
  return (topic, partition) => {
    const isPermitted =
      version >= ofBrokersVersion ||
      (!isInternalTopic(topic) && connection.allows("WRITE", { type: "TOPIC", name: topic }));
    if (!isPermitted) return errorCode.TOPIC_AUTHORIZATION_FAILED;
    const isKnown = partitions.visible.topics.topic(topic)?.partitions.has(partition) === true;
    return isKnown ? errorCode.NONE : errorCode.UNKNOWN_TOPIC_OR_PARTITION;
  };
}

async function send(
  exchange: AddExchange,
  { transactions }: NodeServices,
  { transactionalId, producerId, producerEpoch, verifyOnly }: Addition,
  partitions: PartitionSet,
): Promise<ErrorOf> {
  const context = coordinatorRequestContext(exchange);
  const requested = { transactionalId, producerId: Number(producerId), producerEpoch, partitions };
  if (verifyOnly) {
    const { errorCode: error, absent } = await transactions.run(
      transactionalId,
      verifyPartitionsInTransaction,
      requested,
      context,
    );
    return (topic, partition) => (absent.get(topic)?.has(partition) ? errorCode.TRANSACTION_ABORTABLE : error);
  }
  const version = exchange.version >= ofBrokersVersion ? raisedEpochVersion : 0;
  const error = await transactions.addPartitions({ ...requested, version }, context);
  return () => fencedErrorForVersion(error, { knowsFenced: exchange.version >= knowsFencedVersion });
}

function resultsOf(partitions: PartitionSet, errorOf: ErrorOf) {
  return listTopics(partitions).map(({ name, partitions: indexes }) => ({
    name,
    resultsByPartition: indexes.map((partitionIndex) => ({
      partitionIndex,
      partitionErrorCode: errorOf(name, partitionIndex),
    })),
  }));
}
