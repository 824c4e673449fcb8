/**
 * The keys of the records in `_schemas`. Compaction compares bytes, so they are written exactly as Confluent's registry
 * and Karapace write them.
 */
import { normalizeSubjectName } from "./subject-name.ts";

export type SchemasTopicKey =
  | { readonly keytype: "SCHEMA"; readonly subject: string; readonly version: number }
  /** Without a subject, the record is valid for all that have none of their own. */
  | { readonly keytype: "CONFIG" | "MODE"; readonly subject: string | null }
  | { readonly keytype: "DELETE_SUBJECT" | "CLEAR_SUBJECT"; readonly subject: string }
  | { readonly keytype: "NOOP" };

export function encodeSchemasTopicKey(key: SchemasTopicKey): string {
  switch (key.keytype) {
    case "SCHEMA":
      return JSON.stringify({ keytype: key.keytype, subject: key.subject, version: key.version, magic: 1 });
    case "NOOP":
      return JSON.stringify({ keytype: key.keytype, magic: 0 });
    default:
      return JSON.stringify({ keytype: key.keytype, subject: key.subject, magic: 0 });
  }
}

/** Reads any spelling, also of the subject. Returns undefined for other types of records, which some registries have. */
export function decodeSchemasTopicKey(text: string): SchemasTopicKey | undefined {
  const { keytype, subject: written, version } = (JSON.parse(text) ?? {}) as Record<string, unknown>;
  const subject = typeof written === "string" ? normalizeSubjectName(written) : undefined;
  switch (keytype) {
    case "SCHEMA":
      return subject !== undefined && typeof version === "number" ? { keytype, subject, version } : undefined;
    case "CONFIG":
    case "MODE":
      return { keytype, subject: subject || null };
    case "DELETE_SUBJECT":
    case "CLEAR_SUBJECT":
      return subject !== undefined ? { keytype, subject } : undefined;
    case "NOOP":
      return { keytype };
    default:
      return undefined;
  }
}
