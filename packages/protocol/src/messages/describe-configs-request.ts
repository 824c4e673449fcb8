// Generated from facts/rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { fieldNotInVersionError } from "../protocol-error.ts";
import { readElements, writeElements } from "../structs.ts";

export interface DescribeConfigsRequest {
  resources: DescribeConfigsRequestDescribeConfigsResource[];
  includeSynonyms: boolean;
  /** From version 3 on. */
  includeDocumentation: boolean;
}

export interface DescribeConfigsRequestDescribeConfigsResource {
  resourceType: number;
  resourceName: string;
  configurationKeys: string[] | null;
}

export const describeConfigsRequest: MessageCodec<DescribeConfigsRequest> = messageCodec({
  name: "DescribeConfigsRequest",
  apiKey: 32,
  type: "request",
  lowestVersion: 1,
  highestVersion: 4,
  flexibleFrom: 4,
  read: readDescribeConfigsRequest,
  write: writeDescribeConfigsRequest,
});

function readDescribeConfigsRequest(reader: Reader, version: number): DescribeConfigsRequest {
  const resourcesLength = version >= 4 ? reader.compactArrayLength(4, "resources") : reader.arrayLength(7, "resources");
  const resources = readElements(reader, version, resourcesLength, readDescribeConfigsResource, "resources");
  const includeSynonyms = reader.bool("includeSynonyms");
  const includeDocumentation = version >= 3 ? reader.bool("includeDocumentation") : false;
  if (version >= 4) reader.skipTaggedFields();
  return {
    resources,
    includeSynonyms,
    includeDocumentation,
  };
}

function readDescribeConfigsResource(reader: Reader, version: number): DescribeConfigsRequestDescribeConfigsResource {
  const resourceType = reader.int8("resourceType");
  const resourceName = version >= 4 ? reader.compactString("resourceName") : reader.string("resourceName");
  const configurationKeysLength =
    version >= 4 ? reader.compactNullableArrayLength(1, "configurationKeys")
    : reader.nullableArrayLength(2, "configurationKeys");
  const configurationKeys =
    configurationKeysLength < 0 ? null : (version >= 4 ? reader.compactStringElements(configurationKeysLength, "configurationKeys")
    : reader.stringElements(configurationKeysLength, "configurationKeys"));
  if (version >= 4) reader.skipTaggedFields();
  return {
    resourceType,
    resourceName,
    configurationKeys,
  };
}

function writeDescribeConfigsRequest(
  writer: Writer,
  version: number,
  message: Encodable<DescribeConfigsRequest>,
): void {
  const resources = message.resources ?? [];
  if (version >= 4) {
    writer.compactArrayLength(resources.length);
    writeElements(writer, version, resources, writeDescribeConfigsResource, "resources");
  } else {
    writer.arrayLength(resources.length);
    writeElements(writer, version, resources, writeDescribeConfigsResource, "resources");
  }
  const includeSynonyms = message.includeSynonyms ?? false;
  writer.bool(includeSynonyms);
  const includeDocumentation = message.includeDocumentation ?? false;
  if (version >= 3) writer.bool(includeDocumentation);
  else if (includeDocumentation) throw fieldNotInVersionError("includeDocumentation", version);
  if (version >= 4) writer.uvarint(0);
}

function writeDescribeConfigsResource(
  writer: Writer,
  version: number,
  message: Encodable<DescribeConfigsRequestDescribeConfigsResource>,
): void {
  const resourceType = message.resourceType ?? 0;
  writer.int8(resourceType, "resourceType");
  const resourceName = message.resourceName ?? "";
  if (version >= 4) writer.compactString(resourceName, "resourceName");
  else writer.string(resourceName, "resourceName");
  const configurationKeys = message.configurationKeys === undefined ? [] : message.configurationKeys;
  if (version >= 4) {
    if (configurationKeys === null) writer.compactArrayLength(-1);
    else {
      writer.compactArrayLength(configurationKeys.length);
      writer.compactStringElements(configurationKeys, "configurationKeys");
    }
  } else {
    if (configurationKeys === null) writer.arrayLength(-1);
    else {
      writer.arrayLength(configurationKeys.length);
      writer.stringElements(configurationKeys, "configurationKeys");
    }
  }
  if (version >= 4) writer.uvarint(0);
}
