/** Reads the index of a table for a verification. */
import type { ComparedTable, CopiedRows } from "../../connector/rows/comparable.ts";
import { documentValuesOf, splitKeyText, unescapeKeyText } from "../row-names/compared-documents.ts";
import { documentIdOfKey } from "./document-names.ts";
import type { OpenSearchApi } from "./search-api.ts";

export function openComparedIndex(api: OpenSearchApi, index: string, table: ComparedTable): CopiedRows {
  const exists = async (): Promise<boolean> => (await api.mapping(index)) !== undefined;
  return {
    form: "document",
    names: { of: documentIdOfKey, keyOf: (name) => splitKeyText(name, table) },
    columns: async () => ((await exists()) ? [] : undefined),
    async *stored() {
      if (!(await exists())) return;
      for await (const page of api.versions(index, { withSource: true }))
        yield page.map(({ id, source = {} }) => ({
          name: unescapeKeyText(id, table),
          values: documentValuesOf(source, table),
        }));
    },
  };
}
