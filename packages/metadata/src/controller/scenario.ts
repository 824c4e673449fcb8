/**
 * The format of the recorded scenario, shared by the tool that records it from Apache Kafka and the test that replays
 * it against our controller.
 */
import type { MessageCodec } from "@samsa/protocol";
import { createPartitionsRequest } from "@samsa/protocol/messages/create-partitions-request";
import { createPartitionsResponse } from "@samsa/protocol/messages/create-partitions-response";
import { createTopicsRequest } from "@samsa/protocol/messages/create-topics-request";
import { createTopicsResponse } from "@samsa/protocol/messages/create-topics-response";
import { deleteTopicsRequest } from "@samsa/protocol/messages/delete-topics-request";
import { deleteTopicsResponse } from "@samsa/protocol/messages/delete-topics-response";
import { incrementalAlterConfigsRequest } from "@samsa/protocol/messages/incremental-alter-configs-request";
import { incrementalAlterConfigsResponse } from "@samsa/protocol/messages/incremental-alter-configs-response";

export type RecordedControllerApiName =
  "createTopics" | "createPartitions" | "deleteTopics" | "incrementalAlterConfigs";

export interface RecordedControllerExchange {
  /** A sentence about what the step shows. */
  readonly about: string;
  readonly api: RecordedControllerApiName;
  readonly version: number;
  readonly request: Record<string, unknown>;
  response?: unknown;
  records?: unknown;
}

export interface RecordedControllerScenario {
  readonly steps: RecordedControllerExchange[];
}

type AnyCodec = MessageCodec<Record<string, unknown>>;

// The scenario's messages are plain JSON; encoding them checks that they fit their codecs.
const pair = (request: unknown, response: unknown) => ({
  request: request as AnyCodec,
  response: response as AnyCodec,
});

export const recordedControllerApiCodecs: Readonly<
  Record<RecordedControllerApiName, { request: AnyCodec; response: AnyCodec }>
> = {
  createTopics: pair(createTopicsRequest, createTopicsResponse),
  createPartitions: pair(createPartitionsRequest, createPartitionsResponse),
  deleteTopics: pair(deleteTopicsRequest, deleteTopicsResponse),
  incrementalAlterConfigs: pair(incrementalAlterConfigsRequest, incrementalAlterConfigsResponse),
};

/** Converts a message to JSON, with buffers as text. */
export function convertBuffersToText(message: unknown): unknown {
  return JSON.parse(JSON.stringify(message, (_key, value) => (typeof value === "bigint" ? String(value) : value)));
}
