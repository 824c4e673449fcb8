/**
 * Sends raw requests that are retried while a coordinator is unavailable or loading, and fail if the response contains
 * any error.
 */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { decodeMessage, type Encodable, type ErrorName, errorByCode, type MessageCodec } from "@samsa/protocol";
import { findCoordinatorRequest } from "@samsa/protocol/messages/find-coordinator-request";
import { findCoordinatorResponse } from "@samsa/protocol/messages/find-coordinator-response";
import type { RawConnection } from "./raw-connection.ts";

/**
 * Temporary errors, while a coordinator is loading, a new topic is not known yet, or transaction markers are being
 * written.
 */
const passing: ReadonlySet<ErrorName> = new Set([
  "COORDINATOR_LOAD_IN_PROGRESS",
  "COORDINATOR_NOT_AVAILABLE",
  "NOT_COORDINATOR",
  "CONCURRENT_TRANSACTIONS",
  "NOT_LEADER_OR_FOLLOWER",
  "UNKNOWN_TOPIC_OR_PARTITION",
]);
const deadlineMs = 30_000;
const pauseMs = 20;

export interface Api<Request, Response> {
  readonly request: MessageCodec<Request>;
  readonly response: MessageCodec<Response>;
  readonly version: number;
}

/** All errors in a response, on any level. */
function errorsIn(value: unknown): ErrorName[] {
  if (typeof value !== "object" || value === null || Buffer.isBuffer(value)) return [];
  return Object.entries(value).flatMap(([name, each]) => {
    if (typeof each !== "number") return errorsIn(each);
    return /errorCode$/i.test(name) && each !== 0 ? [errorByCode(each).name] : [];
  });
}

/** `accepted`: errors that do not fail the request. */
export async function sendRequest<Request, Response>(
  connection: RawConnection,
  { request, response, version }: Api<Request, Response>,
  message: Encodable<Request>,
  accepted: readonly ErrorName[] = [],
): Promise<Response> {
  const untilMs = Date.now() + deadlineMs;
  for (;;) {
    const reply = decodeMessage(response, version, await connection.request(request, version, message));
    const errors = errorsIn(reply).filter((error) => !accepted.includes(error));
    if (errors.length === 0) return reply;
    assert(
      errors.every((error) => passing.has(error)) && Date.now() < untilMs,
      `${request.name} v${version}: ${errors.join(", ")}\n${JSON.stringify(message)}`,
    );
    await sleep(pauseMs);
  }
}

const keyTypes = { group: 0, transaction: 1, share: 2 } as const;

/** Creates the coordinator's topic if necessary, and waits until the key has a coordinator. */
export async function findCoordinator(
  connection: RawConnection,
  keyType: keyof typeof keyTypes,
  key: string,
): Promise<void> {
  const api = { request: findCoordinatorRequest, response: findCoordinatorResponse, version: 6 };
  await sendRequest(connection, api, { keyType: keyTypes[keyType], coordinatorKeys: [key] });
}
