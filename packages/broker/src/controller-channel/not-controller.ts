/**
 * Whether a response indicates anywhere that the node is not the active controller: for the whole request, or for one
 * of its items. Requests about the quorum use the error of any partition without its leader. Brokers of Apache Kafka
 * retry at the same node until they get the controller's own error.
 */
import { errorCode } from "@samsa/protocol";

export function isNotControllerResponse(response: unknown): boolean {
  if (typeof response !== "object" || response === null || ArrayBuffer.isView(response)) return false;
  return Object.entries(response).some(([name, value]) =>
    name === "errorCode"
      ? value === errorCode.NOT_CONTROLLER || value === errorCode.NOT_LEADER_OR_FOLLOWER
      : isNotControllerResponse(value),
  );
}
