// biome-ignore-all lint/suspicious/noTemplateCurlyInString: users write such texts as settings
/**
 * The connector `opensearch`: a document for each row, in OpenSearch or Elasticsearch.
 *
 * A record may be written again after a failure. Its offset is the document's version, so an old record never replaces a
 * newer one of its partition.
 */
import { placeholderPredicate, printJson } from "@samsa/values";
import { RecordRefused, type SinkContext, type SinkRecord, sink } from "../../connector/index.ts";
import { validateHttpUrl } from "../http/http-endpoint.ts";
import {
  defaultKeyColumnName,
  hasMergedTables,
  mergedTablesReason,
  type RowChange,
  sinkRecordToRowChange,
  withKeyColumns,
} from "../row-changes/row-change.ts";
import { missingToastValuesWarning, rowSinkSettings } from "../row-changes/row-settings.ts";
import { canTableNamesCollide, mergeTablesSetting, tableNameCollisionText } from "../row-names/collisions.ts";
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
import { trustedCertificatesSetting } from "../trusted-certificates.ts";
import { createWarnOnce } from "../warn-once.ts";
import type { BulkAction } from "./bulk-items.ts";
import {
  documentIdOfKey,
  documentIdWithoutKey,
  joinDocumentName,
  partitionOfDocumentId,
  sanitizeIndexName,
  splitDocumentName,
} from "./document-names.ts";
import { ExpectedRecords, partitionNameOf } from "./expected-records.ts";
import { OpenSearchApi } from "./search-api.ts";
import { documentVersionOf, foreignVersionsMessage, OpenSearchIndex } from "./search-index.ts";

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

type Context = SinkContext<typeof definitions>;

interface VersionedWrite extends RowDocumentWrite {
  readonly version: number;
}

/** Other tasks may write the same documents meanwhile. */
const overwritesMax = 5;

export const opensearchSink = sink({
  config: definitions,
  doc: "Keeps rows as documents in OpenSearch or Elasticsearch.",
  open(context) {
    const expected = new ExpectedRecords();
    const writer = new SearchWriter(context, expected);
    return {
      write: (records) => writer.write(records),
      onRevoked(partitions) {
        for (const { topic, partition } of partitions) expected.forget({ originalTopic: topic, partition });
      },
    };
  },
});

class SearchWriter {
  readonly #context: Context;
  readonly #api: OpenSearchApi;
  readonly #store: RowDocumentStore;
  readonly #indexes = new Map<string, OpenSearchIndex>();
  readonly #warn: (text: string) => void;
  readonly #expected: ExpectedRecords;

  constructor(context: Context, expected: ExpectedRecords) {
    const { config } = context;
    this.#context = context;
    this.#expected = expected;
    this.#api = new OpenSearchApi(config.url, config["ssl.truststore.certificates"], context);
    this.#warn = createWarnOnce(context.logger);
    this.#store = {
      isPlaceholder: placeholderPredicate(config["unavailable.value.placeholder"]),
      onMissingValues: ({ topic }) => this.#report(missingToastValuesWarning(topic)),
      keepsFields: false,
      read: (names) => this.#api.documents(names.map(splitDocumentName)),
    };
  }

  async write(records: readonly SinkRecord[]): Promise<void> {
    const decodesKeys = this.#context.config["decode.keys"];
    let rows: ChangeWithRowName[] = [];
    for (const change of records.flatMap((record) => sinkRecordToRowChange(record, decodesKeys) ?? [])) {
      if (change.isTruncate) {
        await this.#writeRows(rows);
        rows = [];
        await this.#truncate(change);
      } else rows.push(...(await this.#named(change)));
    }
    await this.#writeRows(rows);
    const missing = this.#expected.takeMissing(records).map((name) => splitDocumentName(name).index);
    for (const index of new Set(missing)) this.#report(foreignVersionsMessage(index));
  }

  async #named(change: RowChange): Promise<ChangeWithRowName[]> {
    const index = this.#indexOf(change);
    const nameOf = (text: string): string => joinDocumentName(index.name, documentIdOfKey(text));
    const { key, record } = change;
    const generation = await index.generationOf(record);
    if (key === undefined && change.isEnvelope && (change.before !== undefined || change.row === undefined)) {
      this.#report(
        `The table of ${change.topic} has no key, so the index ${index.name} keeps the earlier documents of rows that are updated or deleted. Add a primary key, or set message.key.columns in the source.`,
      );
    }
    if (key === undefined) {
      const id = documentIdWithoutKey(index.topicInIdOf(record), record, generation);
      return [{ change, name: nameOf(id), escapedName: undefined }];
    }
    const addsKey = this.#context.config["decode.keys"] && !change.isEnvelope && !key.has(defaultKeyColumnName);
    return changesWithRowNames(addsKey ? withKeyColumns(change) : change, key, nameOf);
  }

  async #writeRows(changes: readonly ChangeWithRowName[]): Promise<void> {
    const all = await planRowWrites(changes, this.#store);
    // Of several writes of a document in one request only the last one counts.
    const writes = [...new Map(all.map((write) => [write.name, write])).values()];
    for (const [index, own] of Map.groupBy(writes, ({ change }) => this.#indexOf(change))) {
      await index.addFields(own);
      this.#reportSharing(index, own);
    }
    const versioned: VersionedWrite[] = [];
    for (const write of writes) {
      const { record } = write.change;
      const index = this.#indexOf(write.change);
      for (const name of [write.name, write.escapedName ?? write.name]) this.#expected.forget(record, name);
      const version = documentVersionOf(await index.generationOf(record), record.offset);
      versioned.push({ ...write, version, document: index.documentOf(write) });
    }
    const outdated = await this.#send(versioned);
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
    await this.#overwrite(new Map([...outdated, ...(await this.#send(escaped))]), lastOffsets);
  }

  /** A later version only proves that a record is repeated if it is an offset of the same partition after the batch. */
  async #overwrite(
    outdated: ReadonlyMap<VersionedWrite, number>,
    lastOffsets: ReadonlyMap<string, number>,
  ): Promise<void> {
    let due: VersionedWrite[] = [];
    const groups = Map.groupBy(
      outdated,
      ([{ change }]) => `${partitionNameOf(change.record)} ${this.#indexOf(change).name}`,
    );
    for (const group of groups.values()) {
      let offsetOf: ((version: number) => number | undefined) | undefined;
      for (const [write, version] of group) {
        // The id of a record without a key has its offset, so no other record has written it.
        if (write.change.key === undefined) continue;
        const { record } = write.change;
        offsetOf ??= await this.#indexOf(write.change).offsetReader(record);
        const offset = offsetOf(version) ?? -1;
        if (offset <= (lastOffsets.get(partitionNameOf(record)) ?? 0)) due.push({ ...write, version: version + 1 });
        // The later record can have the other name if two keys have the same text.
        else if (write.escapedName === undefined) this.#expected.expect(record, write.name, offset);
      }
    }
    for (let attempt = 0; due.length > 0; attempt++) {
      if (attempt === overwritesMax)
        throw new Error(`The document ${due[0]?.name} has repeated version conflicts with other writers.`);
      due = Array.from(await this.#send(due), ([write, version]) => ({ ...write, version: version + 1 }));
    }
  }

  /** Returns the writes that are outdated, with the versions of their documents. */
  async #send(writes: readonly VersionedWrite[]): Promise<Map<VersionedWrite, number>> {
    const results = await this.#api.bulk(
      writes.map(({ name, version, document }) => {
        const action = document === undefined ? "delete" : "index";
        return { action, ...splitDocumentName(name), version, document: document && printJson(document) };
      }),
    );
    const outdated = new Map<VersionedWrite, number>();
    for (const [at, write] of writes.entries()) {
      const result = results[at];
      if (result?.type === "refused") throw new RecordRefused(write.change.record, result.reason);
      if (result?.type === "outdated") outdated.set(write, result.version);
      else if (result?.hasReplaced && write.isContested && write.name !== write.escapedName) {
        this.#report(
          `Two tasks have written the new document ${write.name.slice(0, 200)} at the same moment. If their keys differ, one row is missing: change it again in its source, and set tasks.max=1.`,
        );
      }
    }
    return outdated;
  }

  /** Deletes the documents that the topic has written before this record. */
  async #truncate(change: RowChange): Promise<void> {
    const { record } = change;
    const index = this.#indexOf(change);
    // A deleted document has the version of this record.
    this.#expected.forget(record);
    if (hasMergedTables(change, this.#context.config["index.format"])) {
      return this.#report(
        `A table of ${record.topic} was truncated or is read again, but the index ${index.name} keeps its earlier rows, because ${mergedTablesReason}. Delete the documents of rows that no longer exist.`,
      );
    }
    const version = documentVersionOf(await index.generationOf(record), record.offset);
    const others = (await index.topics()).filter((topic) => topic !== record.originalTopic);
    const partitions = this.#context.kafka.cluster.metadata.topics.get(record.originalTopic)?.partitions.length;
    const offsetOf = await index.offsetReader(record);
    let hasKeyless = false;
    let hasUnknown = false;
    for await (const page of this.#api.versions(index.name)) {
      const actions = page.flatMap(({ id, version: stored }): BulkAction[] => {
        const partition = partitionOfDocumentId(id, index.topicInIdOf(record));
        if (others.some((topic) => partitionOfDocumentId(id, topic) !== undefined)) return [];
        const isUnknown = partition === undefined && (others.length > 0 || partitions !== 1);
        hasKeyless ||= partition !== undefined;
        hasUnknown ||= isUnknown;
        if (isUnknown) return [];
        // Rows without a key go to the partition of the truncation. Those of other partitions are older.
        if (stored >= version && partition === record.partition) return [];
        const offset = stored > version && partition === undefined ? offsetOf(stored) : undefined;
        if (offset !== undefined) {
          this.#expected.expect(record, joinDocumentName(index.name, id), offset);
          return [];
        }
        return [
          { action: "delete", index: index.name, id, version: Math.max(version, stored + 1), document: undefined },
        ];
      });
      await this.#api.bulk(actions);
    }
    // If the table has no key, documents with a key belong to other tables.
    if (hasKeyless || !hasUnknown) return;
    const problem = `The table of ${record.topic} was truncated or is read again, but the index ${index.name} keeps its earlier rows, because several topics or partitions write to it. Delete the documents of rows that no longer exist.`;
    this.#report(problem);
  }

  #reportSharing({ name, knownTopics }: OpenSearchIndex, writes: readonly RowDocumentWrite[]): void {
    const { "index.format": format, "tables.merge": isMerged } = this.#context.config;
    if (
      knownTopics.length > 1 &&
      canTableNamesCollide(format, isMerged) &&
      writes.some(({ change }) => change.key !== undefined)
    )
      this.#report(tableNameCollisionText(`the index ${name}`, knownTopics.slice(0, 2), "index.format"));
  }

  #report(problem: string): void {
    this.#warn(problem);
    this.#context.reportProblem(problem);
  }

  #indexOf(change: RowChange): OpenSearchIndex {
    const name = sanitizeIndexName(expandTableNameFormat(this.#context.config["index.format"], change));
    const index = this.#indexes.get(name) ?? new OpenSearchIndex(name, this.#api, this.#context);
    this.#indexes.set(name, index);
    return index;
  }
}
