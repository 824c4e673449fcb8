/** The header in which a redriven record names its original. It is JSON, which any header converter of a sink reads. */
import type { HeaderToWrite } from "@samsa/protocol/records";
import type { TopicPartitionOffset } from "../offsets/topic-partition.ts";

export interface RedriveOrigin extends TopicPartitionOffset {
  /** That of the original; null if it is unknown. */
  readonly timestamp: number | null;
  /** Where the original has failed. */
  readonly group: string | null;
  /** The topic of the copy. A record in another topic is a result that has inherited the header. */
  readonly to: string;
}

const key = "samsa.redrive";
const isRedriveHeader = (header: HeaderToWrite): boolean => header.key === key;

export function withRedriveHeader(headers: readonly HeaderToWrite[], origin: RedriveOrigin): HeaderToWrite[] {
  return [...headers.filter((header) => !isRedriveHeader(header)), { key, value: JSON.stringify(origin) }];
}

/** An invalid header counts as missing. */
export function parseRedriveHeader(headers: readonly HeaderToWrite[]): RedriveOrigin | undefined {
  const value = headers.findLast(isRedriveHeader)?.value;
  if (value == null) return undefined;
  try {
    const { topic, partition, offset, timestamp, group, to } = JSON.parse(Buffer.from(value).toString());
    const isValid =
      [topic, to, group ?? ""].every((text) => typeof text === "string") &&
      [partition, offset, timestamp ?? 0].every((number) => Number.isSafeInteger(number) && number >= 0);
    return isValid ? { topic, partition, offset, timestamp: timestamp ?? null, group: group ?? null, to } : undefined;
  } catch {
    return undefined;
  }
}
