/** The server's URLs for the parts of a record. */
import { basePath } from "../../../root.ts";
import type { RecordLocation } from "../address.ts";

/** The base URL for the complete bytes of a record's parts. */
export function recordDownloadUrl(topic: string, { partition, offset }: RecordLocation): string {
  return `${basePath}/record/${encodeURIComponent(topic)}/${partition}/${offset}`;
}
