/**
 * Removes the headers that describe the bytes of their record, such as its types or its schema. A query passes a source
 * record's headers on to its result, but encodes the result anew, so these headers would be wrong there.
 */

import { typesHeaderName } from "@samsa/values";
import { nullDocumentsHeaderName } from "./null-documents.ts";
import type { RecordHeader } from "./row-reader.ts";

const describingHeaders: ReadonlySet<string> = new Set([
  typesHeaderName,
  nullDocumentsHeaderName,
  "__key_schema_id",
  "__value_schema_id",
]);

export function withoutDescribingHeaders<Header extends RecordHeader>(headers: readonly Header[]): readonly Header[] {
  return headers.length === 0 ? headers : headers.filter(({ key }) => !describingHeaders.has(key));
}
