// Generated from facts/rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { fieldNotInVersionError } from "../protocol-error.ts";

export interface StreamsGroupDescribeRequest {
  groupIds: string[];
  includeAuthorizedOperations: boolean;
  /** From version 1 on. */
  includeTopologyDescription: boolean;
}

export const streamsGroupDescribeRequest: MessageCodec<StreamsGroupDescribeRequest> = messageCodec({
  name: "StreamsGroupDescribeRequest",
  apiKey: 89,
  type: "request",
  lowestVersion: 0,
  highestVersion: 1,
  flexibleFrom: 0,
  read: readStreamsGroupDescribeRequest,
  write: writeStreamsGroupDescribeRequest,
});

function readStreamsGroupDescribeRequest(reader: Reader, version: number): StreamsGroupDescribeRequest {
  const groupIdsLength = reader.compactArrayLength(1, "groupIds");
  const groupIds = reader.compactStringElements(groupIdsLength, "groupIds");
  const includeAuthorizedOperations = reader.bool("includeAuthorizedOperations");
  const includeTopologyDescription = version >= 1 ? reader.bool("includeTopologyDescription") : false;
  reader.skipTaggedFields();
  return {
    groupIds,
    includeAuthorizedOperations,
    includeTopologyDescription,
  };
}

function writeStreamsGroupDescribeRequest(
  writer: Writer,
  version: number,
  message: Encodable<StreamsGroupDescribeRequest>,
): void {
  const groupIds = message.groupIds ?? [];
  writer.compactArrayLength(groupIds.length);
  writer.compactStringElements(groupIds, "groupIds");
  const includeAuthorizedOperations = message.includeAuthorizedOperations ?? false;
  writer.bool(includeAuthorizedOperations);
  const includeTopologyDescription = message.includeTopologyDescription ?? false;
  if (version >= 1) writer.bool(includeTopologyDescription);
  else if (includeTopologyDescription) throw fieldNotInVersionError("includeTopologyDescription", version);
  writer.uvarint(0);
}
