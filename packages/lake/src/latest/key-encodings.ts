/**
 * A binary key is base64 in `kafka_key`, and a text key can be the same string. The first such key of a table decides
 * which of the two encodings has these strings. Keys of the other one get a prefix.
 *
 * Invariant: different keys have different values in `kafka_key`, except in tables of earlier releases, whose rows may
 * have either encoding.
 */
import type { DecodedRecord } from "../columns/decoded-record.ts";
import { type TableMetadata, typeMappingVersionOf } from "../table/table-metadata.ts";
import { toTextOrBase64 } from "../values/json-values.ts";

/** The encodings of the ambiguous keys so far, in the order of their first records. */
const encodingsProperty = "samsa.key.encodings";
const encodingPrefix = /^samsa\.(?:text|base64):/;

/** Returns the records with their values for `kafka_key`, and the properties that their commit sets. */
export function disambiguateBinaryKeys(
  metadata: TableMetadata,
  all: readonly DecodedRecord[],
): { readonly records: readonly DecodedRecord[]; readonly properties: Readonly<Record<string, string>> } {
  const encodings = metadata.properties[encodingsProperty]?.split(",") ?? [];
  const keepsKeys = typeMappingVersionOf(metadata) === 1;
  const records = all.map((record) => {
    const { key, hasBinaryKey } = record;
    if (key === null) return record;
    const encoding = hasBinaryKey === true ? "base64" : "text";
    const isAmbiguous = encoding !== encodings[0] && (hasBinaryKey === true || isBase64OfBinary(key));
    if (isAmbiguous && !encodings.includes(encoding)) encodings.push(encoding);
    const needsPrefix = isAmbiguous ? encoding !== encodings[0] : encodingPrefix.test(key);
    return needsPrefix && !keepsKeys ? { ...record, key: `samsa.${encoding}:${key}` } : record;
  });
  return { records, properties: encodings.length === 0 ? {} : { [encodingsProperty]: encodings.join() } };
}

export function withoutEncodingPrefix(key: string): string {
  return key.replace(encodingPrefix, "");
}

function isBase64OfBinary(text: string): boolean {
  if (text.length % 4 !== 0 || /[^A-Za-z0-9+/=]/.test(text)) return false;
  const form = toTextOrBase64(Buffer.from(text, "base64"));
  return typeof form !== "string" && form.base64 === text;
}

export function binaryKeyCollisionWarning(metadata: TableMetadata): string | undefined {
  if (typeMappingVersionOf(metadata) !== 1 || !metadata.properties[encodingsProperty]?.includes(",")) return undefined;
  return "The topic has text keys and binary keys. In a table of an earlier release, a binary key and the text of its base64 share one row. --replace-table fills the table again with a row for each, from the records that the topic still has.";
}
