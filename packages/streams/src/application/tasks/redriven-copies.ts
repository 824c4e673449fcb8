/**
 * After a rebuild, a record that was redriven before it counts as its original, in the original order. Later copies
 * are processed, because their originals have failed again.
 */
import { parseRedriveHeader } from "@samsa/client/internals";
import type { RereadRange } from "../../formats/rebuild-marker.ts";
import type { TopicRecord } from "../../records/topic-record.ts";

/** `range` is that of the record's partition, and `inputs` are those of the whole application. */
export function repeatsRereadRecord(
  record: TopicRecord,
  range: RereadRange | undefined,
  inputs: ReadonlySet<string>,
): boolean {
  if (range === undefined || record.offset >= range.end) return false;
  const origin = parseRedriveHeader(record.headers);
  if (origin?.to !== record.topic) return false;
  if (origin.topic !== record.topic) return inputs.has(origin.topic);
  return origin.partition === record.partition && origin.offset >= range.start && origin.offset < record.offset;
}
