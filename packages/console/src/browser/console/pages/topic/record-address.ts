/** The server's URLs for the parts of a record. */
import { root } from "../../root.ts";
import type { RecordLocation } from "./address.ts";

/** The base URL for the complete bytes of a record's parts. */
export function recordAddress(topic: string, { partition, offset }: RecordLocation): string {
  return `${root}/record/${encodeURIComponent(topic)}/${partition}/${offset}`;
}
