/**
 * The only error class of the client. `code` indicates what went wrong, and `retriable` indicates whether the same call
 * may succeed later.
 */

import { type ErrorName, errorByCode, errors } from "@samsa/protocol";
import type { AclOperation } from "@samsa/protocol/acl-codes";

/** Kafka's own names of errors, and names for errors of the client that Kafka has no name for. */
export type KafkaErrorCode =
  | ErrorName
  /** A list of brokers, an option or an argument is invalid. */
  | "BAD_OPTION"
  /** The connection could not be opened, or was lost before the response arrived. */
  | "CONNECTION_FAILED"
  /** The timeout of the call or the client has expired. */
  | "TIMED_OUT"
  /** The caller's signal has aborted the call. */
  | "ABORTED"
  /** The client, producer or consumer is already closed. */
  | "CLOSED"
  /** A value cannot be serialized, or a record cannot be deserialized. */
  | "BAD_VALUE"
  /** The key's last record is not the one that `append` has expected, so nothing was written. */
  | "APPEND_CONFLICT"
  /** The records of a key are in several partitions, so they have no order. */
  | "KEY_IN_SEVERAL_PARTITIONS";

export interface KafkaErrorOptions {
  readonly retriable?: boolean;
  readonly cause?: unknown;
}

/** A reason why a schema has rejected a value. It is the library's own object, which may have further fields. */
export interface SchemaIssue {
  /** What is wrong. */
  readonly message: string;
  /** The keys that lead to the rejected part. Some libraries wrap each in an object, as its `key`. */
  readonly path?: readonly unknown[] | undefined;
}

const brand = "samsa.KafkaError";

/** Every error of the client. `code` indicates what went wrong. `KafkaError.is(error)` recognizes it. */
export class KafkaError extends Error {
  override readonly name: string = "KafkaError";
  /** What went wrong: Kafka's name of the error, or one of the client's. */
  readonly code: KafkaErrorCode;
  /**
   * True if a retry may succeed. This includes a rejected login or certificate, once any broker has accepted this
   * client.
   */
  readonly retriable: boolean;
  /** With BAD_VALUE, the issues of the schema that has rejected the key or value. Otherwise undefined. */
  declare readonly issues?: readonly SchemaIssue[];
  /** With APPEND_CONFLICT, the offset of the key's last record, or null if the key has none. Otherwise undefined. */
  declare readonly lastOffset?: number | null;
  /** Identifies the errors of all copies of this package, and of all realms. */
  readonly brand: string = brand;

  constructor(code: KafkaErrorCode, message: string, options: KafkaErrorOptions = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.code = code;
    this.retriable = options.retriable ?? isRetriable(code);
    const { issues }: { readonly issues?: unknown } = Object(options.cause);
    // Not enumerable, because issues can contain the value, and loggers print enumerable fields.
    if (code === "BAD_VALUE" && Array.isArray(issues)) Object.defineProperty(this, "issues", { value: issues });
  }

  /**
   * Tests for a KafkaError. Unlike `instanceof`, it works across copies of the package.
   * @example
   * try {
   *   await orders.send({ value: order }, { timeoutMs: 5000 });
   * } catch (error) {
   *   if (!KafkaError.is(error) || error.code !== "TIMED_OUT") throw error;
   * }
   */
  static is(error: unknown): error is KafkaError {
    return typeof error === "object" && error !== null && "brand" in error && error.brand === brand;
  }

  /**
   * Creates the error for an error code in a response. `what` names the failed request. A refusal names `needs`: the
   * operation of the request, or the whole permission for each type of resource.
   */
  static ofCode(code: number, what: string, message?: string | null, needs?: RequiredAcl): KafkaError {
    const { name } = errorByCode(code);
    const detail = message === undefined || message === null || message === "" ? "" : `: ${message}`;
    const failure = `${what} failed with ${name}${detail}`;
    const resource = refusedResources[name];
    const permission = resource && (typeof needs === "string" ? `${needs} on the ${resource}` : needs?.[resource]);
    return new KafkaError(
      name,
      permission === undefined ? failure : `${failure.replace(/\.$/, "")}. The user needs ${permission}`,
    );
  }
}

type RefusedResource = "topic" | "group" | "cluster" | "transactional id";

export type RequiredAcl = AclOperation | Readonly<Partial<Record<RefusedResource, string>>>;

const refusedResources: Readonly<Partial<Record<ErrorName, RefusedResource>>> = {
  TOPIC_AUTHORIZATION_FAILED: "topic",
  GROUP_AUTHORIZATION_FAILED: "group",
  CLUSTER_AUTHORIZATION_FAILED: "cluster",
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED: "transactional id",
};

const retriableNames: ReadonlySet<string> = new Set(
  Object.values(errors)
    .filter(({ retriable }) => retriable)
    .map(({ name }) => name),
);

function isRetriable(code: KafkaErrorCode): boolean {
  return code === "CONNECTION_FAILED" || code === "TIMED_OUT" || retriableNames.has(code);
}
