/** Reads the index of a table for a verification. */
import { getOwnField } from "@samsa/values";
import type { ComparedTable, TargetTableRows } from "../../connector/rows/comparable.ts";
import type { RowChange } from "../../connector/rows/row-change.ts";
import { formatRowKey, rowToDocument } from "../row-changes/document.ts";
import { documentContentOf, splitKeyText, unescapeKeyText } from "../row-names/compared-documents.ts";
import { documentIdOfKey } from "./document-names.ts";
import { toSearchableValue } from "./field-types.ts";
import type { IndexMapping, OpenSearchApi } from "./search-api.ts";

export function openComparedIndex(api: OpenSearchApi, index: string, table: ComparedTable): TargetTableRows<RowChange> {
  let mapping: IndexMapping | undefined;
  return {
    async refresh() {
      mapping = await api.mapping(index);
    },
    expected: (changes) =>
      changes.map(({ key = new Map(), row = new Map() }) => {
        const entries = Object.entries(rowToDocument(row).fields).map(([field, value]) => [
          field,
          toSearchableValue(value, row.get(field)?.type, getOwnField(mapping?.properties ?? {}, field), field),
        ]);
        return {
          name: documentIdOfKey(formatRowKey(key)),
          content: documentContentOf(Object.fromEntries(entries), table),
        };
      }),
    async *stored() {
      if (mapping === undefined) return;
      for await (const page of api.versions(index, { withSource: true }))
        yield page.map(({ id, source }) => ({
          name: unescapeKeyText(id, table),
          content: documentContentOf(source, table),
        }));
    },
    keyOf: (name) => splitKeyText(name, table),
  };
}
