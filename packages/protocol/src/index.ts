/**
 * Codecs, headers and shared types of the protocol. Messages, configuration keys and records have their own exports
 * (package.json).
 */

export { descriptionTagKey, type WithDescription, withDescriptionField } from "./application-description.ts";
export { decodeMessage, encodeMessage, type MessageCodec } from "./codec.ts";
export { configResourceType } from "./config-resource-type.ts";
export { copyBytes } from "./copy-bytes.ts";
export type { Encodable } from "./encodable.ts";
export { type ApiFacts, type ApiName, apiKey, apis } from "./generated/api-keys.ts";
export { type ErrorCode, type ErrorName, errorByCode, errorCode, errors } from "./generated/errors.ts";
export {
  decodeRequestHeader,
  decodeResponseHeader,
  encodeRequestFrame,
  encodeResponseFrame,
  frameEncodedResponse,
  type RequestHeader,
} from "./headers.ts";
export { type Int64, readInt64, writeInt64 } from "./int64.ts";
export {
  compareStrings,
  compareUuids,
  javaStringHashCode,
  javaUuidHashCode,
  sortInJavaHashOrder,
} from "./java/hash-order.ts";
export { PriorityQueue } from "./java/priority-queue.ts";
export { murmur2, murmur2PartitionForKey, murmur2PartitionForRange } from "./murmur2.ts";
export { ProtocolError } from "./protocol-error.ts";
export { Reader } from "./reader.ts";
export { nextSessionEpoch } from "./session-epoch.ts";
export { shortSessionTag } from "./short-session.ts";
export { decodeOffsetFromTimestamp, encodeOffsetAsTimestamp } from "./timestamp-of-offset.ts";
export { randomUuid, uuidFromBytes, uuidToBytes, zeroUuid } from "./uuid.ts";
export { Writer } from "./writer.ts";
