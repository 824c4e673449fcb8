/** The values of the records in a request or a response, for the drawing of the message. */
import { decodeMessage, decodeRequestHeader, decodeResponseHeader } from "@samsa/protocol";
import { fetchResponse } from "@samsa/protocol/messages/fetch-response";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { decodeRecordSnapshots } from "./decode-record-snapshots.ts";

interface Call {
  readonly api: string;
  readonly version: number;
  readonly isRequest: boolean;
}

/** `frame` has no length prefix. */
export function recordValuesInFrame(frame: Buffer, { api, version, isRequest }: Call): string[] {
  if (api === "Produce" && isRequest) return valuesOfProduce(frame, version);
  return api === "Fetch" && !isRequest ? valuesOfFetch(frame, version) : [];
}

function valuesOfProduce(frame: Buffer, version: number): string[] {
  const { bodyStart } = decodeRequestHeader(frame);
  const { topicData } = decodeMessage(produceRequest, version, frame.subarray(bodyStart));
  return topicData.flatMap(({ partitionData }) => partitionData.flatMap(({ records }) => valuesIn(records)));
}

function valuesOfFetch(frame: Buffer, version: number): string[] {
  const { bodyStart } = decodeResponseHeader(fetchResponse, version, frame);
  const { responses } = decodeMessage(fetchResponse, version, frame.subarray(bodyStart));
  return responses.flatMap(({ partitions }) => partitions.flatMap(({ records }) => valuesIn(records)));
}

function valuesIn(records: Buffer | null): string[] {
  return records === null ? [] : decodeRecordSnapshots(records).flatMap(({ value }) => (value === null ? [] : [value]));
}
