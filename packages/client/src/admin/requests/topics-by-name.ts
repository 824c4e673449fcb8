/** Finds topics without creating them. */
import { errorCode } from "@samsa/protocol";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { emptyClusterMetadata, mergeMetadataResponse, type TopicInfo } from "../../cluster/cluster-metadata.ts";
import type { Deadline } from "../../cluster/deadline.ts";
import { KafkaError } from "../../kafka-error.ts";
import type { AdminRequestSender } from "./requests.ts";

/** Older versions create the requested topics. */
const api = { request: metadataRequest, response: metadataResponse, lowestVersion: 4 };
const operationsVersion = 8;

/**
 * Returns the topic for each name, or the error. It does not wait for missing topics.
 * `mayBeHidden` also requests the authorized operations, so that Samsa logs no denial.
 */
export async function fetchTopicsByName(
  requests: AdminRequestSender,
  names: readonly string[],
  deadline: Deadline,
  { mayBeHidden = false }: { readonly mayBeHidden?: boolean } = {},
): Promise<Map<string, TopicInfo | KafkaError>> {
  if (names.length === 0) return new Map();
  const response = await requests.send({
    what: "describing topics",
    target: "any",
    api,
    deadline,
    message: (version) => ({
      topics: [...new Set(names)].map((name) => ({ name })),
      allowAutoTopicCreation: false,
      includeTopicAuthorizedOperations: mayBeHidden && version >= operationsVersion,
    }),
  });
  const { topics, errors } = mergeMetadataResponse(emptyClusterMetadata, response, true);
  return new Map(names.map((name) => [name, topics.get(name) ?? refusal(name, errors.get(name))]));
}

function refusal(name: string, code: number = errorCode.UNKNOWN_TOPIC_OR_PARTITION): KafkaError {
  if (code !== errorCode.UNKNOWN_TOPIC_OR_PARTITION) return KafkaError.ofCode(code, `topic ${name}`, null, "DESCRIBE");
  return new KafkaError("UNKNOWN_TOPIC_OR_PARTITION", `topic ${name} does not exist`, { retriable: false });
}
