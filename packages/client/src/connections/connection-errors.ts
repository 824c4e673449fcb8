/** Describes problems with an address, a connection or a request, so that the reader can fix them. */
import { invalidResponseErrorCode, unencodableRequestErrorCode } from "@samsa/transport";
import { KafkaError } from "../kafka-error.ts";
import { type BrokerAddress, formatBrokerAddress } from "./broker-address.ts";

/** `hint` is added to the message of a connection that was closed before the response. */
export function noResponseError(address: BrokerAddress, api: string, error: unknown, hint: string): KafkaError {
  if (KafkaError.is(error)) return error;
  if (codeOf(error) === unencodableRequestErrorCode) return requestEncodingError(error);
  return new KafkaError(
    "CONNECTION_FAILED",
    `${formatBrokerAddress(address)} did not respond to ${api}: ${textOf(error)}${hint}`,
    {
      cause: error,
      retriable: codeOf(error) !== invalidResponseErrorCode,
    },
  );
}

/** The code is that of the timeout that the request would have met. */
export function deadConnectionError(address: BrokerAddress, api: string): KafkaError {
  return new KafkaError(
    "TIMED_OUT",
    `${formatBrokerAddress(address)} did not respond to ${api}: the connection is dead`,
  );
}

function textOf(error: unknown): string {
  return typeof error === "object" && error !== null && "message" in error ? String(error.message) : String(error);
}

/** The caller has passed a value that cannot be serialized. The message names its field. */
export function requestEncodingError(error: unknown): KafkaError {
  return new KafkaError("BAD_OPTION", `the request cannot be encoded: ${textOf(error)}`, { cause: error });
}

export function connectError(address: BrokerAddress, error: unknown, hasTls = true): KafkaError {
  const code = codeOf(error);
  const where = formatBrokerAddress(address);
  const reasons: Readonly<Record<string, string>> = {
    ECONNREFUSED: `connection refused by ${where}`,
    ENOTFOUND: `unknown host ${address.host}`,
    EAI_AGAIN: `the host name ${address.host} cannot be resolved at the moment`,
    EHOSTUNREACH: `no route to ${where}`,
    ETIMEDOUT: `${where} does not respond`,
    ...(hasTls ? {} : { ECONNRESET: `${where} has reset the connection` }),
  };
  const reason = reasons[code] ?? describeTlsError(code, where) ?? `cannot connect to ${where}: ${textOf(error)}`;
  return new KafkaError("CONNECTION_FAILED", reason, { cause: error, retriable: !isForGood(code) });
}

/** The environment is a web page, which has no TCP. */
const noTcpCode = "ERR_NO_TCP";

/**
 * Whether a retry would meet the same certificate or protocol. A reset connection is an exception, because a broker
 * that is stopping resets its connections too.
 */
function isForGood(code: string): boolean {
  return code === noTcpCode || (code !== "ECONNRESET" && describeTlsError(code, "") !== undefined);
}

function codeOf(error: unknown): string {
  return typeof error === "object" && error !== null && "code" in error ? String(error.code) : "";
}

/** Returns undefined if the error is none of TLS. `code`: Node's error code. */
export function describeTlsError(code: string, where: string): string | undefined {
  // Samsa's nodes reject a certificate with the second one.
  if (/ALERT.*(CERTIFICATE|BAD_RECORD_MAC)/.test(code))
    return `${where} requires a client certificate that it trusts; set tls: { cert, key }`;
  if (code === "EPROTO" || code === "ERR_SSL_WRONG_VERSION_NUMBER" || code === "ECONNRESET")
    return `${where} does not support TLS, or closed the connection: is it the right port?`;
  if (code === "ERR_TLS_CERT_ALTNAME_INVALID")
    return `the certificate of ${where} is for another host name; set tls: { servername } if that is correct`;
  if (code === "CERT_HAS_EXPIRED") return `the certificate of ${where} has expired`;
  const isUntrusted = code.includes("SELF_SIGNED") || code.startsWith("UNABLE_TO_");
  return isUntrusted ? `the certificate of ${where} is not signed by a trusted CA; set tls: { ca }` : undefined;
}

/**
 * The first request fails if the other side is not a Kafka broker, or if it expects TLS and the client does not use it.
 */
export function notKafkaBrokerError(address: BrokerAddress, error: unknown): KafkaError {
  const where = formatBrokerAddress(address);
  const cause = KafkaError.is(error) ? error.cause : error;
  if (isForGood(codeOf(cause))) return connectError(address, cause);
  return new KafkaError(
    "CONNECTION_FAILED",
    `${where} accepts connections but does not speak Kafka's protocol; is it the right port, and does it require TLS? (${textOf(error)})`,
    { cause: error, retriable: KafkaError.is(error) && error.retriable },
  );
}
