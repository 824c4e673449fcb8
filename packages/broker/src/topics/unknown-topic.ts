/** The error for an unknown topic name: it depends on whether the name is valid. */
import { invalidTopicNameReason } from "@samsa/metadata";
import { errorCode } from "@samsa/protocol";

export function unknownTopicErrorCode(name: string): number {
  return invalidTopicNameReason(name) === undefined
    ? errorCode.UNKNOWN_TOPIC_OR_PARTITION
    : errorCode.INVALID_TOPIC_EXCEPTION;
}
