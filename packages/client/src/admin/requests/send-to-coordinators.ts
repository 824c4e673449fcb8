/** Sends one request for many groups to each of their coordinators. */
import { findCoordinatorRequest } from "@samsa/protocol/messages/find-coordinator-request";
import { findCoordinatorResponse } from "@samsa/protocol/messages/find-coordinator-response";
import type { Deadline } from "../../cluster/deadline.ts";
import { KafkaError } from "../../kafka-error.ts";
import { BrokerTimeoutError } from "./broker-timeouts.ts";
import type { AdminRequestSender } from "./requests.ts";

/** From this version on, Kafka 3.0, a request may name several groups. */
const findApi = { request: findCoordinatorRequest, response: findCoordinatorResponse, lowestVersion: 4 };
const groupType = 0;
/** Limits the size of the response. */
const groupsPerRequest = 1000;

/** Failures are ignored and not retried: the caller sends a request for each group that has no result. */
export async function sendToCoordinators(
  requests: AdminRequestSender,
  groupIds: readonly string[],
  deadline: Deadline,
  send: (broker: number, groupIds: readonly string[]) => Promise<void>,
): Promise<void> {
  for (let first = 0; first < groupIds.length; first += groupsPerRequest) {
    const coordinatorKeys = groupIds.slice(first, first + groupsPerRequest);
    const message = () => ({ keyType: groupType, coordinatorKeys });
    const found = await unlessFailed(requests.sendOnce({ target: "any", api: findApi, deadline, message }));
    const known = found?.coordinators.filter(({ errorCode }) => errorCode === 0) ?? [];
    const sending = Array.from(
      Map.groupBy(known, ({ nodeId }) => nodeId),
      ([broker, keys]) =>
        unlessFailed(
          send(
            broker,
            keys.map(({ key }) => key),
          ),
        ),
    );
    await Promise.all(sending);
  }
}

async function unlessFailed<Reply>(pending: Promise<Reply>): Promise<Reply | undefined> {
  try {
    return await pending;
  } catch (error) {
    if (KafkaError.is(error) || error instanceof BrokerTimeoutError) return undefined;
    throw error;
  }
}
