/** Debezium's ExtractNewRecordState: the row instead of the event about it. */
// biome-ignore lint/style/noRestrictedImports: a pure function
import { isDeepStrictEqual } from "node:util";
import { isDebeziumEnvelope, isPlainObject, withoutProtobufWrapper } from "@samsa/values";
import type { Data, Header } from "../connector/index.ts";
import { truncateHeaderName } from "../connector/rows/truncate-header.ts";
import {
  fieldDataAtPath,
  getStructFieldData,
  hasOwnField,
  type NamedFieldData,
  replaceNullSetting,
  requireStructValue,
  sameNamesProblem,
  TransformedSchemaCache,
  withFields,
  withoutWrapper,
} from "./structs.ts";
import {
  type ConnectRecord,
  defineTransformPlugin,
  isTruncateMarker,
  type ReportProblem,
  type Transform,
} from "./transform.ts";

/** Fields of the event itself; all others are those of its transaction or its source. */
const ofEvent: ReadonlySet<string> = new Set([
  "op",
  "ts_ms",
  "ts_us",
  "ts_ns",
  "before",
  "after",
  "source",
  "transaction",
]);

const ofTransaction: ReadonlySet<string> = new Set(["id", "total_order", "data_collection_order"]);

interface Added {
  readonly path: readonly string[];
  readonly name: string;
}

function addedOf(text: string, prefix: string): Added {
  const [written = "", renamed] = text.split(":");
  const path = written.trim().split(".");
  const name = prefix + (renamed?.trim() ?? path.join("_"));
  const [first = ""] = path;
  if (path.length > 1 || ofEvent.has(first)) return { path, name };
  return { path: [ofTransaction.has(first) ? "transaction" : "source", first], name };
}

/** An envelope with all of Debezium's fields. Transforms leave other envelopes unchanged, as in all releases. */
export function isChangeEvent({ value }: Data): boolean {
  return isDebeziumEnvelope(value) && typeof value.op === "string" && isPlainObject(value.source) && "after" in value;
}

/**
 * Without it, sinks would keep the earlier rows. Only the record of a TRUNCATE statement in Debezium's own form, which has
 * no `source.columns`, is dropped as in Debezium.
 */
function isKeptTruncate(event: Data): boolean {
  if (fieldDataAtPath(event, ["op"])?.value !== "t") return false;
  const isOfSnapshot =
    String(withoutProtobufWrapper(fieldDataAtPath(event, ["source", "snapshot"])?.value) ?? false) !== "false";
  return isOfSnapshot || typeof fieldDataAtPath(event, ["source", "columns"])?.value === "string";
}

const deleteModes = ["drop", "tombstone", "rewrite", "rewrite-with-tombstone"] as const;
const oldModes = ["drop", "none", "rewrite"] as const;

export const unwrapEnvelopeTransform = defineTransformPlugin({
  names: ["unwrap", "io.debezium.transforms.UnwrapFromEnvelope", "io.debezium.transforms.ExtractNewRecordState"],
  doc: "Replaces Debezium's envelope with the row after the change.",
  config: {
    "delete.tombstone.handling.mode": {
      type: "string",
      optional: true,
      values: deleteModes,
      importance: "medium",
      doc: "What is left of a deletion: nothing, a tombstone, or the old row with __deleted=true. tombstone without it.",
    },
    "drop.tombstones": {
      type: "boolean",
      default: true,
      importance: "low",
      doc: "A setting of older Debezium versions.",
    },
    "delete.handling.mode": {
      type: "string",
      optional: true,
      values: oldModes,
      importance: "medium",
      doc: "A setting of older Debezium versions.",
    },
    "add.fields": { type: "list", default: [], importance: "low", doc: "Such as op, table or source.ts_ms:changed." },
    "add.fields.prefix": { type: "string", default: "__", importance: "low", doc: "The prefix of their names." },
    "add.headers": { type: "list", default: [], importance: "low", doc: "The same as headers." },
    "add.headers.prefix": { type: "string", default: "__", importance: "low", doc: "The prefix of their names." },
    "route.by.field": { type: "string", default: "", importance: "low", doc: "The field whose value is the topic." },
    ...replaceNullSetting,
  },
  create(config) {
    const { mode, keepsTombstones } = deletions(config);
    const fields = config["add.fields"].map((text) => addedOf(text, config["add.fields.prefix"]));
    const headers = config["add.headers"].map((text) => addedOf(text, config["add.headers.prefix"]));
    const route = config["route.by.field"];
    const isRewriting = mode === "rewrite";
    const schemas = new TransformedSchemaCache();
    const topicOf = (row: Data): string | undefined =>
      route === ""
        ? undefined
        : String(withoutWrapper(fieldDataAtPath(row, [route]) ?? { value: null }).value ?? "") || undefined;
    const unwrapped = (
      record: ConnectRecord,
      given: Data,
      isDeleted: boolean,
      report?: ReportProblem,
    ): ConnectRecord => {
      const row = config["replace.null.with.default"]
        ? { ...given, value: requireStructValue(given, "unwrap", true) }
        : given;
      const event = record.value;
      const added = fields.map(({ path, name }): NamedFieldData => {
        if (hasOwnField(row.value, name))
          report?.(sameNamesProblem("unwrap", `Set another name than ${name} in add.fields.`));
        // The type is kept for later events, so it must not depend on a parent that is null in this one.
        const found = fieldDataAtPath(event, path) ?? path.reduce(getStructFieldData, event);
        return { name, schema: optional(found), logical: found.logical, value: found.value };
      });
      if (isRewriting)
        added.push({ name: "__deleted", schema: { type: "string", optional: true }, value: String(isDeleted) });
      const value =
        added.length === 0 ? row : withFields({ ...row, value: requireStructValue(row, "unwrap") }, added, schemas);
      return { ...record, topic: topicOf(row) ?? record.topic, value };
    };
    const lastDeletions = new LastDeletions();
    const routedDeletion = (record: ConnectRecord, topic: string | undefined, report?: ReportProblem) => {
      if (route !== "" && topic === undefined) report?.(unroutedDeletion);
      return { ...record, topic: topic ?? record.topic };
    };
    const tombstoneHeaders = headers.flatMap(({ path, name }): Header[] =>
      path.join() === "op" ? [{ key: name, schema: { type: "string" }, value: "d" }] : [],
    );
    const ofTombstone: Transform = (record, report) => {
      if (isTruncateMarker(record)) return keepsTombstones ? record : undefined;
      const deletion = lastDeletions.of(record);
      const isAlone = deletion === undefined && record.offset !== undefined;
      if (keepsTombstones || (isAlone && mode === "tombstone"))
        return routedDeletion(
          { ...record, headers: [...record.headers, ...tombstoneHeaders] },
          deletion?.topic,
          report,
        );
      if (isAlone && isRewriting) report?.(missingOldRow);
      return undefined;
    };
    const ofDeletion: Transform = (record, report) => {
      const before = fieldDataAtPath(record.value, ["before"]) ?? { value: null };
      const topic = topicOf(before);
      lastDeletions.set(record, topic);
      if (mode === "drop" && !keepsTombstones) return undefined;
      if (topic !== undefined && mayBeFiller(record, before, route)) report?.(guessedRoute);
      if (mode === "drop") return undefined;
      const routed = routedDeletion(record, topic, report);
      if (mode === "tombstone") return { ...routed, value: { value: null } };
      if (before.value !== null) return unwrapped(routed, before, true, report);
      if (!keepsTombstones) report?.(missingOldRow);
      return undefined;
    };
    const sourceFields = [...fields, ...headers].filter(
      ({ path: [first = ""] }) => first === "source" || !ofEvent.has(first),
    );
    return (given, report) => {
      if (given.value.value === null) return ofTombstone(given, report);
      lastDeletions.delete(given);
      if (!isChangeEvent(given.value)) return given;
      for (const { path } of sourceFields)
        if (fieldDataAtPath(given.value, path) === undefined) report?.(missingField(path));
      const more = headers.flatMap(({ path, name }): Header[] => {
        const found = fieldDataAtPath(given.value, path);
        return found === undefined ? [] : [{ key: name, ...found }];
      });
      const record = more.length === 0 ? given : { ...given, headers: [...given.headers, ...more] };
      if (isKeptTruncate(record.value)) {
        const headers = [...record.headers, { key: truncateHeaderName, value: true }];
        if (route === "") return { ...record, value: { value: null }, headers };
        report?.(unroutedTruncate);
        return undefined;
      }
      const after = fieldDataAtPath(record.value, ["after"]);
      const isDeletion = fieldDataAtPath(record.value, ["op"])?.value === "d";
      // Protobuf has an empty text in place of MongoDB's missing document.
      if (after !== undefined && after.value !== null && !(isDeletion && after.value === ""))
        return unwrapped(record, after, false, report);
      return isDeletion ? ofDeletion(record, report) : undefined;
    };
  },
});

const missingField = (path: readonly string[]): string =>
  `The transform unwrap finds no field ${path.join(".")} in an event, so it adds no value for it. Check the names in add.fields and add.headers.`;
const unroutedDeletion =
  "A deletion has no value for route.by.field, so the transform unwrap leaves it in its original topic, and copies may keep that row. The source must send the whole old row, as with REPLICA IDENTITY FULL, and its topic must not be compacted.";
const guessedRoute =
  "The transform unwrap has routed a deletion by a value of route.by.field that may be the column's default or an empty value. Unless the table has REPLICA IDENTITY FULL, the deletion may be in the wrong topic, and copies may keep that row.";
const unroutedTruncate =
  "The transform unwrap has dropped a truncate record, which has no value for route.by.field, so copies keep the table's earlier rows.";
const missingOldRow =
  "The transform unwrap has dropped a deletion without its old row, such as a tombstone after compaction, so copies may lack its __deleted=true. Set delete.tombstone.handling.mode=rewrite-with-tombstone to keep such deletions.";

const emptyValues: readonly unknown[] = [0, "0", false, {}];

/** PostgreSQL's sources put defaults and empty values into the columns that are not in the replica identity. */
function mayBeFiller({ key, value: event, offset }: ConnectRecord, before: Data, route: string): boolean {
  if (fieldDataAtPath(event, ["source", "connector"])?.value !== "postgresql") return false;
  if (fieldDataAtPath(key, [route]) !== undefined) return false;
  // Sinks do not get the defaults from plain JSON or from the registry's formats.
  if (offset !== undefined && !before.schema?.fields?.some((field) => field.default !== undefined)) return true;
  const { schema, value } = getStructFieldData(before, route);
  return [schema?.default, ...emptyValues].some((filler) => isDeepStrictEqual(filler, value));
}

/** The last record of each partition, if it is a deletion. Its tombstone follows it, unless compaction has removed it. */
class LastDeletions {
  readonly #deletions = new Map<string, { readonly key: unknown; readonly topic: string | undefined }>();

  /** `topic`: where the deletion is routed to. */
  set(record: ConnectRecord, topic: string | undefined): void {
    this.#deletions.set(partitionNameOf(record), { key: record.key.value, topic });
  }

  delete(record: ConnectRecord): void {
    if (this.#deletions.size > 0) this.#deletions.delete(partitionNameOf(record));
  }

  of(tombstone: ConnectRecord): { readonly topic: string | undefined } | undefined {
    const deletion = this.#deletions.get(partitionNameOf(tombstone));
    return isDeepStrictEqual(deletion?.key, tombstone.key.value) ? deletion : undefined;
  }
}

const partitionNameOf = ({ topic, partition }: ConnectRecord): string => `${partition} ${topic}`;

function optional({ schema }: Data): Data["schema"] {
  return schema && { ...schema, optional: true };
}

interface DeletionSettings {
  readonly "delete.tombstone.handling.mode": string | undefined;
  readonly "drop.tombstones": boolean;
  readonly "delete.handling.mode": string | undefined;
}

function deletions(config: DeletionSettings) {
  const mode = config["delete.tombstone.handling.mode"]?.toLowerCase();
  const old = config["delete.handling.mode"]?.toLowerCase();
  if (mode !== undefined || (old === undefined && config["drop.tombstones"]))
    return {
      mode: mode === "rewrite-with-tombstone" ? "rewrite" : (mode ?? "tombstone"),
      keepsTombstones: mode === "rewrite-with-tombstone",
    };
  return { mode: old === "none" ? "tombstone" : (old ?? "drop"), keepsTombstones: !config["drop.tombstones"] };
}
