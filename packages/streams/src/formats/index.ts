/** The binary formats of Kafka Streams in topics, for the other folders of this package. */
export { decodeChange, encodeChange, type SerializedChange } from "./change.ts";
export { decodeGraceBufferKey, encodeGraceBufferKey, type GraceBufferKey } from "./grace-buffer-key.ts";
export {
  concatJoinBufferValues,
  decodeJoinBufferKey,
  decodeJoinBufferValues,
  encodeJoinBufferKey,
  encodeJoinBufferValues,
  type JoinBufferKey,
  type JoinBufferValue,
  type JoinSide,
} from "./join-buffer.ts";
export { murmur3 } from "./murmur3.ts";
export {
  decodeOffsetMetadata,
  encodeOffsetMetadata,
  type OffsetMetadata,
  unknownTimeMs,
} from "./offset-metadata.ts";
export { readTimeBeforeEnd } from "./reading.ts";
export { decodeSessionKey, encodeSessionKey, type SessionKey } from "./session-key.ts";
export {
  decodeSubscription,
  encodeSubscription,
  type ForeignKeySubscription,
  type SubscriptionInstruction,
} from "./subscription.ts";
export {
  decodeSubscriptionKey,
  encodeSubscriptionKey,
  type SubscriptionKey,
  subscriptionKeyPrefix,
} from "./subscription-key.ts";
export {
  decodeSubscriptionResponse,
  encodeSubscriptionResponse,
  type SubscriptionResponse,
} from "./subscription-response.ts";
export {
  type BufferedChange,
  type BufferedRecordContext,
  decodeBufferedChange,
  encodeBufferedChange,
  suppressBufferHeader,
} from "./suppress-buffer.ts";
export {
  decodeWindowedKey,
  decodeWindowStoreKey,
  encodeWindowedKey,
  encodeWindowStoreKey,
  type WindowedKey,
  type WindowStoreKey,
} from "./window-key.ts";
