/** The documents of a view in an index. */
import { printJson } from "@samsa/values";
import {
  type RemovableRow,
  type RemovableRows,
  type RemovalSubject,
  requireOnlyWriter,
} from "../../connector/rows/removable-rows.ts";
import { certainRowNameOf } from "../row-names/row-writes.ts";
import { documentIdOfKey } from "./document-names.ts";
import type { OpenSearchApi } from "./search-api.ts";
import { generationsIn } from "./search-index.ts";

/** Rejects with RemovalRefused. */
export async function openRemovableIndex(
  api: OpenSearchApi,
  index: string,
  view: RemovalSubject,
): Promise<RemovableRows<RemovableRow & { readonly version: number }>> {
  const mapping = await api.mapping(index);
  requireOnlyWriter(Object.keys(generationsIn(mapping?._meta ?? {})), view);
  return {
    namesOf: (changes) => changes.map((change) => certainRowNameOf(change, documentIdOfKey)),
    async *stored() {
      if (mapping === undefined) return;
      for await (const page of api.versions(index, { withSource: true }))
        yield page.map(({ id, version, source = {} }) => ({ name: id, version, json: printJson(source) }));
    },
    // A deletion with the document's own version does not keep the sink from writing that record again.
    async remove(rows) {
      await api.bulk(
        rows.map(({ name: id, version }) => ({ action: "delete", index, id, version, document: undefined })),
      );
    },
  };
}
