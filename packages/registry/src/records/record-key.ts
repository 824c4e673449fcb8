/**
 * The keys of the records in `_schemas`. Compaction compares bytes, so they are written exactly as Confluent's registry
 * and Karapace write them.
 */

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

/** Reads any spelling. Returns undefined for other types of records, which some registries have. */
export function decodeSchemasTopicKey(text: string): SchemasTopicKey | undefined {
  const { keytype, subject, version } = (JSON.parse(text) ?? {}) as Record<string, unknown>;
  switch (keytype) {
    case "SCHEMA":
      return typeof subject === "string" && typeof version === "number" ? { keytype, subject, version } : undefined;
    case "CONFIG":
    case "MODE":
      return { keytype, subject: typeof subject === "string" && subject !== "" ? subject : null };
    case "DELETE_SUBJECT":
    case "CLEAR_SUBJECT":
      return typeof subject === "string" ? { keytype, subject } : undefined;
    case "NOOP":
      return { keytype };
    default:
      return undefined;
  }
}
