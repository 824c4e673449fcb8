/**
 * UnregisterBroker (KIP-746): removes the registration of a broker that will not return. Its replicas stay in the
 * partitions until they are reassigned.
 */
import { errorCode } from "@samsa/protocol";
import type { UnregisterBrokerRequest } from "@samsa/protocol/messages/unregister-broker-request";
import type { UnregisterBrokerResponse } from "@samsa/protocol/messages/unregister-broker-response";
import type { ApiError, ControllerOperation } from "../operation/control-operation.ts";
import { isInIsrOrElr, leaderElectionRecords } from "../partitions/partition-elections.ts";

export const unregisterBroker: ControllerOperation<UnregisterBrokerRequest, UnregisterBrokerResponse> = {
  handle(state, { brokerId }) {
    const broker = state.image.cluster.broker(brokerId);
    if (broker === undefined) {
      const message = `Broker ID ${brokerId} is not currently registered`;
      return { records: [], response: response({ code: errorCode.BROKER_ID_NOT_REGISTERED, message }) };
    }
    const message = { brokerId, brokerEpoch: broker.epoch };
    return {
      records: [
        ...leaderElectionRecords(state, { remove: brokerId }, isInIsrOrElr(brokerId)),
        { type: "UnregisterBrokerRecord", version: 0, message },
      ],
      isDivisible: true,
      response: response({ code: errorCode.NONE, message: "" }),
    };
  },
  refuse: (_request, error) => response(error),
};

function response({ code, message }: ApiError): UnregisterBrokerResponse {
  return { throttleTimeMs: 0, errorCode: code, errorMessage: message };
}
