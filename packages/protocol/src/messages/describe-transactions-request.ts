// Generated from facts/rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";

export interface DescribeTransactionsRequest {
  transactionalIds: string[];
  includeVersions: boolean;
}

export const describeTransactionsRequest: MessageCodec<DescribeTransactionsRequest> = messageCodec({
  name: "DescribeTransactionsRequest",
  apiKey: 65,
  type: "request",
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readDescribeTransactionsRequest,
  write: writeDescribeTransactionsRequest,
});

function readDescribeTransactionsRequest(reader: Reader, _version: number): DescribeTransactionsRequest {
  const transactionalIdsLength = reader.compactArrayLength(1, "transactionalIds");
  const transactionalIds = reader.compactStringElements(transactionalIdsLength, "transactionalIds");
  let includeVersions: boolean = false;
  for (let left = reader.uvarint("tagged fields"); left > 0; left--) {
    const tag = reader.uvarint("tag");
    const end = reader.taggedFieldEnd();
    switch (tag) {
      case 9097: {
        includeVersions = reader.bool("includeVersions");
        reader.checkTaggedFieldEnd(end, "includeVersions");
        break;
      }
      default:
        reader.position = end;
    }
  }
  return {
    transactionalIds,
    includeVersions,
  };
}

function writeDescribeTransactionsRequest(
  writer: Writer,
  _version: number,
  message: Encodable<DescribeTransactionsRequest>,
): void {
  const transactionalIds = message.transactionalIds ?? [];
  writer.compactArrayLength(transactionalIds.length);
  writer.compactStringElements(transactionalIds, "transactionalIds");
  const includeVersions = message.includeVersions ?? false;
  const hasIncludeVersions = includeVersions;
  writer.uvarint((hasIncludeVersions ? 1 : 0));
  if (hasIncludeVersions) {
    writer.uvarint(9097);
    writer.uvarint(1);
    writer.bool(includeVersions);
  }
}
