/** Converts the client's errors and the brokers' error codes to the classes and names of kafkajs. */
import { KafkaError } from "@samsa/client";
import { errorByCode, errorCode, errors } from "@samsa/protocol";
import {
  KafkaJSConnectionError,
  KafkaJSNonRetriableError,
  KafkaJSProtocolError,
  KafkaJSRequestTimeoutError,
  KafkaJSSASLAuthenticationError,
} from "../api/errors.ts";
import { type RetryPolicy, retriesExceededError } from "./retries.ts";

/** kafkajs has the names that these codes had in early versions of Kafka. */
const earlyNames: Readonly<Record<string, string>> = {
  UNKNOWN_SERVER_ERROR: "UNKNOWN",
  NOT_LEADER_OR_FOLLOWER: "NOT_LEADER_FOR_PARTITION",
  COORDINATOR_LOAD_IN_PROGRESS: "GROUP_LOAD_IN_PROGRESS",
  COORDINATOR_NOT_AVAILABLE: "GROUP_COORDINATOR_NOT_AVAILABLE",
  NOT_COORDINATOR: "NOT_COORDINATOR_FOR_GROUP",
};

/** Programs look for this text of the protocol, and for the system's error codes, to decide on a retry. */
const missingTopicText = "This server does not host this topic-partition";

const withText = (message: string, text: string): string => (message.includes(text) ? message : `${message} (${text})`);

export function protocolError(responseCode: number, message: string): KafkaJSProtocolError {
  // Brokers respond with this code to the old request versions of kafkajs.
  const known = responseCode === errorCode.PRODUCER_FENCED ? errorCode.INVALID_PRODUCER_EPOCH : responseCode;
  const { name, code, retriable } = errorByCode(known);
  const text = code === errorCode.UNKNOWN_TOPIC_OR_PARTITION ? missingTopicText : "";
  const fields = { name, message: withText(message, text), type: earlyNames[name] ?? name, code, retriable };
  return new KafkaJSProtocolError(fields);
}

/** `what` names the request. */
export function protocolErrorFromResponse(
  { errorCode: code, errorMessage }: { readonly errorCode: number; readonly errorMessage?: string | null },
  what: string,
): KafkaJSProtocolError {
  return protocolError(code, KafkaError.ofCode(code, what, errorMessage).message);
}

/** Throws the first error of the responses. */
export function throwFirstResponseError(
  responses: readonly Parameters<typeof protocolErrorFromResponse>[0][],
  what: string,
): void {
  for (const response of responses)
    if (response.errorCode !== errorCode.NONE) throw protocolErrorFromResponse(response, what);
}

/** Errors that are not the client's are returned as they are. */
export function toKafkaJSError(error: unknown, policy: RetryPolicy): Error {
  if (!KafkaError.is(error)) return error as Error;
  const { code, message, cause } = error;
  if (code === "SASL_AUTHENTICATION_FAILED") return new KafkaJSSASLAuthenticationError(message, { cause });
  if (code === "CONNECTION_FAILED") {
    const system = systemCodeOf(cause);
    return new KafkaJSConnectionError(withText(message, system.code ?? ""), system);
  }
  if (code === "TIMED_OUT")
    return KafkaError.is(cause)
      ? retriesExceededError(policy, toKafkaJSError(cause, policy))
      : new KafkaJSRequestTimeoutError(message);
  if (Object.hasOwn(errors, code)) return protocolError(errors[code as keyof typeof errors].code, message);
  return new KafkaJSNonRetriableError(message, { cause });
}

/** For an error after which the client has already retried. */
export function toKafkaJSErrorAfterRetries(error: unknown, policy: RetryPolicy): Error {
  const result = toKafkaJSError(error, policy);
  return KafkaError.is(error) && error.retriable && "retriable" in result && result.retriable
    ? retriesExceededError(policy, result)
    : result;
}

function systemCodeOf(cause: unknown): { code?: string } {
  if (KafkaError.is(cause)) return systemCodeOf(cause.cause);
  const code = (cause as { readonly code?: unknown } | undefined)?.code;
  return typeof code === "string" ? { code } : {};
}
