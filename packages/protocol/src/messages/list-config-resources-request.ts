// Generated from facts/rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { fieldNotInVersionError } from "../protocol-error.ts";

export interface ListConfigResourcesRequest {
  /** From version 1 on. */
  resourceTypes: number[];
}

export const listConfigResourcesRequest: MessageCodec<ListConfigResourcesRequest> = messageCodec({
  name: "ListConfigResourcesRequest",
  apiKey: 74,
  type: "request",
  lowestVersion: 0,
  highestVersion: 1,
  flexibleFrom: 0,
  read: readListConfigResourcesRequest,
  write: writeListConfigResourcesRequest,
});

function readListConfigResourcesRequest(reader: Reader, version: number): ListConfigResourcesRequest {
  const resourceTypesLength = version >= 1 ? reader.compactArrayLength(1, "resourceTypes") : 0;
  const resourceTypes = reader.int8Elements(resourceTypesLength);
  reader.skipTaggedFields();
  return {
    resourceTypes,
  };
}

function writeListConfigResourcesRequest(
  writer: Writer,
  version: number,
  message: Encodable<ListConfigResourcesRequest>,
): void {
  const resourceTypes = message.resourceTypes ?? [];
  if (version >= 1) {
    writer.compactArrayLength(resourceTypes.length);
    writer.int8Elements(resourceTypes, "resourceTypes");
  } else {
    if (resourceTypes.length !== 0) throw fieldNotInVersionError("resourceTypes", version);
  }
  writer.uvarint(0);
}
