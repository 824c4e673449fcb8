// biome-ignore-all lint/suspicious/noTemplateCurlyInString: users write such texts as settings
/**
 * The connector `opensearch`: a document for each row, in OpenSearch or Elasticsearch.
 *
 * A record may be written again after a failure. Its offset is the document's version, so an old record never replaces a
 * newer one of its partition. Updates by other programs raise versions, too. So a record is only skipped if the record at
 * the offset of the document's version will write that document.
 *
 * A write that overrides a later version names the document that it replaces. That is read before the task's ownership is
 * confirmed, so a worker that freezes afterwards cannot replace what the partition's next owner writes.
 */

import { createProblem, type Problem } from "@samsa/health/problems";
import { printJson } from "@samsa/values";
import { RecordRefused, type SinkContext, type SinkRecord } from "../../connector/index.ts";
import type { ReadAheadContext } from "../../connector/read-ahead.ts";
import type { SinkTarget } from "../../connector/rows/comparable.ts";
import type { FingerprintingSink } from "../../connector/rows/record-fingerprint.ts";
import {
  defaultKeyColumnName,
  hasMergedTables,
  type RowChange,
  withKeyColumns,
} from "../../connector/rows/row-change.ts";
import { type DefinableSink, type TableDefinition, TableRefused } from "../../connector/rows/table-definition.ts";
import type { MarkingSink, TargetMarks } from "../../connector/rows/target-mark.ts";
import { rowSink } from "../../rows/row-sink.ts";
import { keptRowsProblem, type RowWriter, type SinkRows } from "../../rows/row-writer.ts";
import { validateHttpUrl } from "../http/http-endpoint.ts";
import { withoutOutdated } from "../row-changes/defined-rows.ts";
import { rowToDocument } from "../row-changes/document.ts";
import { rowSinkSettings } from "../row-changes/row-settings.ts";
import { canTableNamesCollide, mergeTablesSetting, tableNameCollision } from "../row-names/collisions.ts";
import {
  type ChangeWithRowName,
  changesWithRowNames,
  hasRowKeyCollision,
  planRowWrites,
  type RowDocumentStore,
  type RowDocumentWrite,
  readDocuments,
} from "../row-names/row-writes.ts";
import { expandTableNameFormat } from "../row-names/table-names.ts";
import { refuseStackOverflow } from "../serialize-or-refuse.ts";
import { trustedCertificatesSetting } from "../trusted-certificates.ts";
import type { BulkAction, DocumentLocation } from "./bulk-items.ts";
import { openComparedIndex } from "./compared-index.ts";
import { defineIndex } from "./define-index.ts";
import {
  documentIdOfKey,
  joinDocumentName,
  parseDocumentIdWithoutKey,
  sanitizeIndexName,
  splitDocumentName,
} from "./document-names.ts";
import { createIndexMarks } from "./index-marks.ts";
import { openRemovableIndex } from "./removable-index.ts";
import { OpenSearchApi, RequestRefused } from "./search-api.ts";
import { type DocumentTarget, documentVersionOf, isVersionOfOtherRecord, OpenSearchIndex } from "./search-index.ts";

const definitions = {
  url: {
    type: "password",
    importance: "high",
    doc: "The server, as https://user:password@host:9200",
    check: validateHttpUrl,
  },
  "ssl.truststore.certificates": trustedCertificatesSetting,
  "index.format": {
    type: "string",
    default: "${table}",
    doc: "The index of a row, with ${topic}, ${schema} and ${table}. Letters become small.",
  },
  "tables.merge": mergeTablesSetting,
  ...rowSinkSettings,
} as const;

type Context = SinkContext<typeof definitions> & ReadAheadContext;

type VersionedWrite = RowDocumentWrite & Pick<BulkAction, "version" | "replaces">;

const partitionNameOf = ({ originalTopic, partition }: SinkRecord): string => `${originalTopic}-${partition}`;

const isSameRow = (a: ChangeWithRowName, b: ChangeWithRowName): boolean =>
  (a.escapedName ?? a.name) === (b.escapedName ?? b.name);

const expectsNoDocument = ({ replaces, isContested, name, escapedName }: VersionedWrite): boolean =>
  replaces === "deleted" || (isContested === true && name !== escapedName);

const retarget = (write: VersionedWrite, { id, version }: DocumentTarget): VersionedWrite => ({
  ...write,
  name: joinDocumentName(splitDocumentName(write.name).index, id),
  version,
});

/** Other tasks may write the same documents meanwhile. */
const overwritesMax = 5;

export const opensearchSink = rowSink(
  { formatSetting: "index.format" },
  {
    config: definitions,
    doc: "Keeps rows as documents in OpenSearch or Elasticsearch.",
    openTarget(context) {
      const { config } = context;
      const api = new OpenSearchApi(config.url, config["ssl.truststore.certificates"], context);
      const nameOf: SinkTarget["nameOf"] = (table) =>
        sanitizeIndexName(expandTableNameFormat(config["index.format"], table));
      return {
        nameOf,
        check: () => api.check(),
        open: (table) => openComparedIndex(api, nameOf(table), table),
        openRemovable: (view) => openRemovableIndex(api, nameOf({ topic: view.topic, source: undefined }), view),
        [Symbol.asyncDispose]: async () => {},
      };
    },
    open(context, rows): FingerprintingSink & MarkingSink & DefinableSink {
      const writer = new SearchWriter(context as Context, rows);
      return {
        needsFingerprints: true,
        targetMarks: writer.marks,
        define: (definition) =>
          writer
            .define(definition)
            .catch((error) =>
              Promise.reject(error instanceof RequestRefused ? new TableRefused(error.message) : error),
            ),
        write: (records) => rows.write(records, writer).catch(refuseStackOverflow),
      };
    },
  },
);

class SearchWriter implements RowWriter {
  readonly #rows: SinkRows;
  readonly marks: TargetMarks;
  readonly truncatesPartitions = true;
  readonly #context: Context;
  readonly #api: OpenSearchApi;
  readonly #store: RowDocumentStore;
  readonly #defined = new Map<string, TableDefinition>();
  readonly #indexes = new Map<string, OpenSearchIndex>();

  constructor(context: Context, rows: SinkRows) {
    this.#rows = rows;
    const { config } = context;
    this.#context = context;
    this.#api = new OpenSearchApi(config.url, config["ssl.truststore.certificates"], context);
    this.marks = createIndexMarks(this.#api, context.clock, (name) => this.#indexNamed(name));
    this.#store = {
      isPlaceholder: rows.isPlaceholder,
      report: this.#rows.report,
      keepsFields: false,
      read: (names) => this.#api.documents(names.map(splitDocumentName)),
    };
  }

  async define(definition: TableDefinition): Promise<void> {
    const { topic, source, columns } = definition;
    const index = this.#indexOf({ topic, source });
    this.#defined.delete(topic);
    index.forgetMapping();
    await index.generationOf({
      originalTopic: topic,
      topicId: this.#context.kafka.cluster.metadata.topics.get(topic)?.id ?? "",
    });
    if (columns.length === 0 || index.knownTopics.length > 1) return;
    await defineIndex(this.#api, index, definition);
    this.#defined.set(topic, definition);
  }

  async writeRows(changes: readonly RowChange[]): Promise<void> {
    const rows: ChangeWithRowName[] = [];
    // The documents of former keys need their deletions.
    const current = changes.flatMap((each) => (each.row === undefined ? each : withoutOutdated([each], this.#defined)));
    for (const change of current) rows.push(...(await this.#named(change)));
    await this.#writeRows(rows);
  }

  async #named(change: RowChange): Promise<ChangeWithRowName[]> {
    const index = this.#indexOf(change);
    const nameOf = (text: string): string => joinDocumentName(index.name, documentIdOfKey(text));
    const { key, record } = change;
    await index.generationOf(record);
    if (key === undefined && change.altersRow) {
      this.#rows.report(
        createProblem(
          "key-missing",
          index.name,
          `The table of ${change.topic} has no key, so the index ${index.name} keeps the earlier documents of rows that are updated or deleted. Add a primary key, or set message.key.columns in the source.`,
        ),
      );
    }
    if (key === undefined) return [{ change, name: nameOf(index.idWithoutKey(record)), escapedName: undefined }];
    index.reportIfChangesCanMiss(this.#rows.report);
    const addsKey = this.#context.config["decode.keys"] && !change.isEnvelope && !key.has(defaultKeyColumnName);
    return changesWithRowNames(addsKey ? withKeyColumns(change) : change, key, nameOf);
  }

  async #writeRows(changes: readonly ChangeWithRowName[]): Promise<void> {
    const all = await planRowWrites(changes, this.#store);
    // Of several writes of a document in one request only the last one counts.
    const writes = [...new Map(all.map((write) => [write.name, write])).values()];
    const versioned: VersionedWrite[] = [];
    for (const [index, own] of Map.groupBy(writes, ({ change }) => this.#indexOf(change))) {
      await this.#refuseSecondTopic(index, own);
      await index.addFields(own);
      this.marks.written.add(index.name);
      const ofIndex: VersionedWrite[] = [];
      for (const write of own) {
        const { record } = write.change;
        const version = documentVersionOf(await index.generationOf(record), record.offset);
        ofIndex.push({ ...write, version, document: index.documentOf(write) });
      }
      const keyless = ofIndex.filter(({ change }) => change.key === undefined);
      versioned.push(...ofIndex.filter(({ change }) => change.key !== undefined));
      for (const [write, target] of await index.locateWithoutKey(keyless, this.#rows.report))
        versioned.push(retarget(write, target));
    }
    const outdated = await this.#send(versioned);
    await this.#resendWithoutKey(outdated);
    // The later version can be that of another row with the same text of its key, even of a deleted one.
    const contested = [...outdated.keys()].filter(
      ({ name, escapedName = name, document }) => escapedName !== name && document !== undefined,
    );
    const stored = await readDocuments(
      this.#store,
      contested.map(({ name }) => name),
    );
    const displaced = contested.filter(
      ({ name, change }) => !stored.has(name) || hasRowKeyCollision(stored.get(name), change),
    );
    for (const write of displaced) outdated.delete(write);
    const escaped = displaced.map((write) => ({ ...write, name: write.escapedName ?? write.name }));
    const lastOffsets = new Map(changes.map(({ change: { record } }) => [partitionNameOf(record), record.offset]));
    let conflicts = new Map([...outdated, ...(await this.#send(escaped))]);
    // Each conflict is checked again, because the partition's next owner may have written a later record meanwhile.
    for (let attempt = 0; conflicts.size > 0; attempt++) {
      const due = await this.#planOverwrites(conflicts, lastOffsets);
      if (attempt === overwritesMax && due.length > 0)
        throw new Error(`The document ${due[0]?.name} has repeated version conflicts with other writers.`);
      conflicts = await this.#send(due);
    }
  }

  /**
   * A deleted document keeps its version for a while. A record without a key gets another id if that version is of another
   * record. Otherwise its document is created, unless it exists because another program has updated it.
   */
  async #resendWithoutKey(outdated: ReadonlyMap<VersionedWrite, number>): Promise<void> {
    const displaced: VersionedWrite[] = [];
    const repeated: VersionedWrite[] = [];
    for (const [write, version] of outdated) {
      const { key, record } = write.change;
      if (key !== undefined) continue;
      if (!isVersionOfOtherRecord(version, record)) repeated.push(write);
      else displaced.push(retarget(write, this.#indexOf(write.change).displace(record, this.#rows.report)));
    }
    await this.#send(displaced);
    if (repeated.length > 0) await this.#context.confirmOwnership();
    await this.#send(repeated, "create");
  }

  /** Returns the writes that no later record replaces, each with the document that it overwrites. */
  async #planOverwrites(
    outdated: ReadonlyMap<VersionedWrite, number>,
    lastOffsets: ReadonlyMap<string, number>,
  ): Promise<VersionedWrite[]> {
    const due: VersionedWrite[] = [];
    const groups = Map.groupBy(
      outdated,
      ([{ change }]) => `${partitionNameOf(change.record)} ${this.#indexOf(change).name}`,
    );
    for (const group of groups.values()) {
      // A record without a key has no later one that replaces it.
      const keyed = group.filter(([{ change }]) => change.key !== undefined);
      const { change } = keyed[0]?.[0] ?? {};
      if (change === undefined) continue;
      const index = this.#indexOf(change);
      const offsetOf = await index.offsetReader(change.record);
      const lastOffset = lastOffsets.get(partitionNameOf(change.record)) ?? 0;
      const stored = await this.#api.revisions(keyed.map(([{ name }]) => splitDocumentName(name)));
      // Only the conflict shows the version of a deleted document.
      const offsets = keyed.map(([, version], at) => offsetOf(stored[at]?.version ?? version) ?? -1);
      const later = await this.#changesAt(index, { ...change.record, offset: lastOffset }, offsets);
      for (const [at, [write, version]] of keyed.entries()) {
        const own = later.get(offsets[at] ?? -1)?.find((each) => each.change.isTruncate || isSameRow(each, write));
        if (own !== undefined && !(await this.#needsLargeValues(own.change, write))) continue;
        const replaces = stored[at] ?? "deleted";
        if (replaces === "deleted" && write.document === undefined) continue;
        due.push({ ...write, version: (stored[at]?.version ?? version) + 1, replaces });
      }
    }
    if (due.length > 0) await this.#context.confirmOwnership();
    return due;
  }

  /** Returns the readable changes of the index at these offsets after the record. A truncation has the index's name. */
  async #changesAt(
    index: OpenSearchIndex,
    record: SinkRecord,
    offsets: readonly number[],
  ): Promise<Map<number, ChangeWithRowName[]>> {
    const changes = new Map<number, ChangeWithRowName[]>();
    for (const later of await this.#context.readAhead(record, offsets)) {
      try {
        const [change] = this.#rows.changesOf([later]);
        if (change === undefined || this.#indexOf(change) !== index) continue;
        if (change.isTruncate && !hasMergedTables(change, this.#context.config["index.format"]))
          changes.set(later.offset, [{ change, name: index.name, escapedName: undefined }]);
        else if (change.key !== undefined) changes.set(later.offset, await this.#named(change));
      } catch (error) {
        // A bad record is refused when its turn comes.
        if (!RecordRefused.is(error)) throw error;
      }
    }
    return changes;
  }

  /** Whether the later change takes large values from the stored document, and the write would change one of them. */
  async #needsLargeValues(later: RowChange, { name, document }: RowDocumentWrite): Promise<boolean> {
    const unchanged = later.row === undefined ? [] : rowToDocument(later.row, this.#rows.isPlaceholder).unchanged;
    if (unchanged.length === 0) return false;
    const [stored] = await this.#store.read([name]);
    return unchanged.some((column) => printJson(stored?.[column] ?? null) !== printJson(document?.[column] ?? null));
  }

  /** Returns the writes that are outdated, with the versions of their documents. */
  async #send(
    writes: readonly VersionedWrite[],
    storing: "index" | "create" = "index",
  ): Promise<Map<VersionedWrite, number>> {
    const results = await this.#api.bulk(
      writes.map(({ name, version, replaces, document }) => {
        const action = document === undefined ? "delete" : storing;
        return { action, ...splitDocumentName(name), version, replaces, document: document && printJson(document) };
      }),
    );
    const outdated = new Map<VersionedWrite, number>();
    const ingested = new Map<OpenSearchIndex, Map<string, DocumentLocation>>();
    for (const [at, write] of writes.entries()) {
      const result = results[at];
      if (result?.type === "written" && result.ingested !== undefined) {
        const index = this.#indexOf(write.change);
        ingested.set(index, (ingested.get(index) ?? new Map()).set(splitDocumentName(write.name).id, result.ingested));
      }
      if (result?.type === "refused") throw new RecordRefused(write.change.record, result.reason);
      if (write.change.key === undefined && (result?.type === "outdated" || result?.hasReplaced))
        this.#indexOf(write.change).reportIfUnreadable(this.#rows.report);
      if (result?.type === "outdated") outdated.set(write, result.version);
      else if (result?.hasReplaced && expectsNoDocument(write)) {
        this.#rows.report(
          createProblem(
            "records-reordered",
            write.change.topic,
            `Two tasks have written the new document ${write.name.slice(0, 200)} at the same moment, so it may be outdated. If their keys differ, one row is missing. Change the row again in its source, and set tasks.max=1.`,
          ),
        );
      }
    }
    for (const [index, own] of ingested) await index.verifyLocations(own, this.#rows.report);
    return outdated;
  }

  /** Deletes the documents that the topic has written before this record. */
  async truncate(change: RowChange): Promise<string | undefined> {
    const { record } = change;
    const index = this.#indexOf(change);
    const version = documentVersionOf(await index.generationOf(record), record.offset);
    index.reportIfChangesCanMiss(this.#rows.report);
    if (await this.#api.isFilteredAlias(index.name))
      this.#rows.report(
        keptRowsProblem(
          index.name,
          record.topic,
          `the alias ${index.name} has a filter, so its index keeps the earlier rows that do not match it. Delete their documents, and let the sink write to the index.`,
        ),
      );
    const others = (await index.topics()).filter((topic) => topic !== record.originalTopic);
    const partitions = this.#context.kafka.cluster.metadata.topics.get(record.originalTopic)?.partitions.length;
    const offsetOf = await index.offsetReader(record);
    let hasKeyless = false;
    let hasUnknown = false;
    for await (const page of this.#api.versions(index.name)) {
      const offsets = page.map((document) => offsetOf(document.version) ?? -1);
      const later = await this.#changesAt(index, record, offsets);
      const laterIds = await this.#idsOfLaterRecords(
        index,
        record,
        page.filter((each) => each.version >= version),
      );
      const actions = page.flatMap((revision): BulkAction[] => {
        const { id, version: stored } = revision;
        const position = parseDocumentIdWithoutKey(id, index.topicInIdOf(record));
        const partition = position?.partition;
        if (others.some((topic) => parseDocumentIdWithoutKey(id, topic) !== undefined)) return [];
        const isUnknown = partition === undefined && (others.length > 0 || partitions !== 1);
        hasKeyless ||= partition !== undefined;
        hasUnknown ||= isUnknown;
        if (isUnknown) return [];
        // Rows without a key go to the partition of the truncation. Those of other partitions are older.
        if (laterIds.has(id)) return [];
        // Another record will get the offset of a lost one, and may need the same version.
        if (position?.partition === record.partition && position.offset > record.offset && stored >= version)
          return [{ action: "delete", index: index.name, id, version: stored, document: undefined }];
        const offset = stored > version && partition === undefined ? offsetOf(stored) : undefined;
        const name = joinDocumentName(index.name, id);
        if (later.get(offset ?? -1)?.some((each) => each.name === name || each.escapedName === name)) return [];
        const replaces = stored < version ? undefined : revision;
        return [{ action: "delete", index: index.name, id, version, replaces, document: undefined }];
      });
      await this.#context.confirmOwnership();
      await this.#api.bulk(actions);
    }
    // If the table has no key, documents with a key belong to other tables.
    return hasKeyless || !hasUnknown ? undefined : "several topics or partitions write to it";
  }

  keptRowsProblem(change: RowChange, reason: string): Problem {
    const { name } = this.#indexOf(change);
    const outcome = `the index ${name} keeps its earlier rows, because ${reason}. Delete the documents of rows that no longer exist.`;
    return keptRowsProblem(name, change.record.topic, outcome);
  }

  /** Returns the ids of documents without a key that belong to records after this one in its partition. */
  async #idsOfLaterRecords(
    index: OpenSearchIndex,
    record: SinkRecord,
    documents: readonly DocumentTarget[],
  ): Promise<Set<string>> {
    const own = documents.flatMap(({ id, version }) => {
      const position = parseDocumentIdWithoutKey(id, index.topicInIdOf(record));
      return position?.partition === record.partition && position.offset > record.offset
        ? [{ id, version, ...position }]
        : [];
    });
    if (own.length === 0) return new Set();
    const endOffset = await index.endOffsetOf(record);
    const offsets = own.map(({ offset }) => offset).filter((offset) => offset < endOffset);
    const records = new Map((await this.#context.readAhead(record, offsets)).map((each) => [each.offset, each]));
    const kept = own.filter(({ offset, version }) => {
      const later = records.get(offset);
      return later !== undefined && !isVersionOfOtherRecord(version, later);
    });
    return new Set(kept.map(({ id }) => id));
  }

  /** Rows without a key have their topic in their ids, so they can share an index. */
  async #refuseSecondTopic(index: OpenSearchIndex, writes: readonly RowDocumentWrite[]): Promise<void> {
    const { "index.format": format, "tables.merge": isMerged } = this.#context.config;
    if (!canTableNamesCollide(format, isMerged)) return;
    const keyed = writes.filter(({ change }) => change.key !== undefined);
    const topics = [...new Set(keyed.map(({ change }) => change.record.originalTopic))];
    if (topics.length === 0) return;
    const [owner = topics[0] as string] = index.knownTopics.length > 0 ? index.knownTopics : await index.topics();
    const other = topics.find((topic) => topic !== owner);
    if (other !== undefined) throw tableNameCollision(`the index ${index.name}`, [owner, other], "index.format");
  }

  #indexOf(change: Pick<RowChange, "topic" | "source">): OpenSearchIndex {
    return this.#indexNamed(sanitizeIndexName(expandTableNameFormat(this.#context.config["index.format"], change)));
  }

  #indexNamed(name: string): OpenSearchIndex {
    const index = this.#indexes.getOrInsertComputed(name, () => new OpenSearchIndex(name, this.#api, this.#context));
    return index;
  }
}
