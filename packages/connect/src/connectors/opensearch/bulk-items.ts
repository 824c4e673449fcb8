/** What the items of a bulk response mean. Only listed ones are a success or a bad record; all others are retried. */

/** A stored document. Its sequence number changes at every write, also if its version does not. */
export interface DocumentRevision {
  readonly version: number;
  readonly sequenceNumber: number;
  readonly primaryTerm: number;
}

export interface BulkAction {
  /** `create` ignores the version, and is refused if the document exists. */
  readonly action: "index" | "create" | "delete";
  readonly index: string;
  readonly id: string;
  /** A write with a lower version than the document's is refused with 409. */
  readonly version: number;
  /** The write is refused unless the document is still this one, or unless it raises the version of a deleted one. */
  readonly replaces?: DocumentRevision | "deleted" | undefined;
  /** JSON; undefined for a deletion. */
  readonly document: string | undefined;
}

/** Where a document is stored. `index` is never an alias. */
export interface DocumentLocation {
  readonly index: unknown;
  readonly id: unknown;
  readonly version: number;
}

export type BulkResult =
  /** `ingested` is set if an ingest pipeline may have chosen the location. */
  | { readonly type: "written"; readonly hasReplaced: boolean; readonly ingested?: DocumentLocation | undefined }
  /** The index has a later version of the document, or not the one that the action replaces. */
  | { readonly type: "outdated"; readonly version: number }
  | { readonly type: "refused"; readonly reason: string };

interface Item {
  readonly _index?: unknown;
  readonly _id?: unknown;
  readonly _version?: number;
  readonly status?: unknown;
  readonly result?: unknown;
  readonly error?: {
    readonly type?: unknown;
    readonly reason?: unknown;
    readonly caused_by?: { readonly reason?: unknown };
  } | null;
}

/** With status 400, these are caused by the document. A closed index and a full cluster have that status, too. */
const documentErrors: ReadonlySet<unknown> = new Set([
  "mapper_parsing_exception",
  "document_parsing_exception",
  "strict_dynamic_mapping_exception",
  "mapper_exception",
]);

/** The reasons of `illegal_argument_exception` that are caused by the document, unlike a missing pipeline or write index. */
const documentReasons = /immense term|^mapper \[|^can't merge|^Limit of (?:total fields|mapping depth)|^object field/i;

/** The server takes a version or a sequence number, not both. With the latter it raises the stored version by one. */
export function bulkConditionOf({ action, version, replaces }: BulkAction): object {
  if (action === "create") return {};
  if (typeof replaces === "object")
    return { if_seq_no: replaces.sequenceNumber, if_primary_term: replaces.primaryTerm };
  return { version, version_type: replaces === "deleted" ? "external" : "external_gte" };
}

/** Returns a result for each action. Throws if any item is neither a success nor a bad record. */
export function parseBulkResults(actions: readonly BulkAction[], response: unknown): BulkResult[] {
  const { items, ingest_took: ingestMs } = (response ?? {}) as Readonly<Record<string, unknown>>;
  if (!Array.isArray(items) || items.length !== actions.length)
    throw new Error(`The bulk response does not have an item for each of the ${actions.length} documents.`);
  return actions.map((action, at) => resultOf(action, items[at]?.[action.action] ?? {}, ingestMs !== undefined));
}

function resultOf({ action, index, version }: BulkAction, item: Item, hasPipeline: boolean): BulkResult {
  const { status, result, error } = item;
  if (error === undefined) {
    // The result of a document that a pipeline has dropped is noop.
    const isIngested = hasPipeline && action !== "delete" && result !== "noop";
    const ingested = isIngested ? { index: item._index, id: item._id, version: item._version ?? 0 } : undefined;
    if (status === 200 || status === 201) return { type: "written", hasReplaced: result === "updated", ingested };
    if (status === 404 && action === "delete" && result === "not_found") return { type: "written", hasReplaced: false };
  }
  if (status === 409 && error?.type === "version_conflict_engine_exception") {
    const [, current = version] = /current version \[(\d+)\]/.exec(String(error.reason)) ?? [];
    return { type: "outdated", version: Number(current) };
  }
  const cause = error?.caused_by?.reason === undefined ? "" : `: ${error.caused_by.reason}`;
  const reason = error ? `${error.type}: ${error.reason}${cause}` : "no reason";
  const isOfDocument =
    documentErrors.has(error?.type) ||
    (error?.type === "illegal_argument_exception" && documentReasons.test(String(error.reason)));
  if (status === 400 && action !== "delete" && isOfDocument) return { type: "refused", reason };
  throw new Error(`The index ${index} responds with ${status}: ${reason}`);
}
