/**
 * AddOffsetsToTxn (key 25): adds the offsets of a group to a transaction, as their partition of `__consumer_offsets`.
 * Versions 0 to 4.
 *
 * 2: PRODUCER_FENCED; 3: flexible; 4: TRANSACTION_ABORTABLE. Clients of transaction version 2 do not need it.
 */
import { fencedErrorForVersion, toPartitionSet } from "@samsa/coordinator";
import { errorCode } from "@samsa/protocol";
import { addOffsetsToTxnRequest } from "@samsa/protocol/messages/add-offsets-to-txn-request";
import { addOffsetsToTxnResponse } from "@samsa/protocol/messages/add-offsets-to-txn-response";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { defineHandler } from "../handler.ts";

const knowsFencedVersion = 2;

export const addOffsetsToTxnHandler = defineHandler({
  name: "ADD_OFFSETS_TO_TXN",
  request: addOffsetsToTxnRequest,
  response: addOffsetsToTxnResponse,
  versions: { lowest: 0, highest: 4 },
  authorize: ({ request: { transactionalId, groupId } }) => [
    { operation: "WRITE", resource: { type: "TRANSACTIONAL_ID", name: transactionalId } },
    { operation: "READ", resource: { type: "GROUP", name: groupId } },
  ],
  refuse: (_exchange, refusal) => ({ errorCode: refusal.errorCode }),
  async handle(exchange, { transactions, groups }) {
    const { transactionalId, groupId, producerId, producerEpoch } = exchange.request;
    await groups.topic.ensure();
    const partition = groups.topic.partitionOf(groupId);
    if (partition === undefined) {
      exchange.respond({ errorCode: errorCode.COORDINATOR_NOT_AVAILABLE });
      return;
    }
    const partitions = toPartitionSet([{ name: groups.topic.name, partitions: [partition] }]);
    const request = { transactionalId, producerId: Number(producerId), producerEpoch, partitions, version: 0 };
    const error = await transactions.addPartitions(request, coordinatorRequestContext(exchange));
    exchange.respond({
      errorCode: fencedErrorForVersion(error, { knowsFenced: exchange.version >= knowsFencedVersion }),
    });
  },
});
