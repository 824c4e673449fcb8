/**
 * The tables whose snapshot is written or listed as unfinished. Any other table that is read is new and needs one.
 *
 * They have a source partition of their own, so that the list is only written when it changes. Invariants for callers: a
 * new table is in a yielded position as unfinished before it is stored here; a table that is no longer read is removed
 * here before the position moves, so it gets a snapshot when it returns.
 */
import { compress, compression, decompress } from "@samsa/protocol/records";
import type { SettingDefinitions, SourceBatch, SourceContext, SourcePartition } from "../../connector/index.ts";
import { knownTablesKind, tablesBeforeResetKind } from "../../connector/rows/table-lists.ts";
import { noteKeys } from "../../storage/notes.ts";

type Offsets = Pick<SourceContext<SettingDefinitions>, "offsetOf">;

/** A longer list is compressed, so that thousands of tables fit into one record. */
const plainLengthMax = 64 * 1024;
const bytesMax = 256 * 1024 * 1024;

const compressed = (text: string): string =>
  compress(compression.GZIP, undefined, [Buffer.from(text)]).toString("base64");
const uncompressed = (text: string): string =>
  decompress(compression.GZIP, Buffer.from(text, "base64"), { bytesMax }).toString();

/** `Mark`: any JSON that the connector needs to recognize a table, such as its id. */
export class SnapshottedTables<Mark> {
  readonly #partition: SourcePartition;
  #stored: string | undefined;
  #tables: ReadonlyMap<string, Mark> | undefined;

  /** `server`: the topic prefix. `list` distinguishes several lists. */
  constructor(context: Offsets, server: string, list: string = knownTablesKind) {
    this.#partition = noteKeys.tableList(server, list);
    const { tables, gzip } = context.offsetOf(this.#partition) ?? {};
    const stored = typeof gzip === "string" ? uncompressed(gzip) : tables;
    if (typeof stored !== "string") return;
    this.#stored = stored;
    this.#tables = new Map(JSON.parse(stored) as [string, Mark][]);
  }

  /** Undefined after Debezium or an earlier version. Then all tables that are read now count as known. */
  get tables(): ReadonlyMap<string, Mark> | undefined {
    return this.#tables;
  }

  /** Returns the batch to yield, or none if nothing has changed. */
  store(tables: ReadonlyMap<string, Mark>): SourceBatch[] {
    // Kafka Connect allows no objects in offsets.
    const text = JSON.stringify([...tables]);
    if (text === this.#stored) return [];
    this.#stored = text;
    this.#tables = tables;
    const offset = text.length > plainLengthMax ? { gzip: compressed(text) } : { tables: text };
    return [{ records: [], partition: this.#partition, offset }];
  }
}

/** For a start without offsets: the tables that this connector has read before. Others can have written to its topics too. */
export function listTablesBeforeReset(context: Offsets, server: string): ReadonlySet<string> {
  return new Set(
    [knownTablesKind, tablesBeforeResetKind].flatMap((list) => [
      ...(new SnapshottedTables(context, server, list).tables?.keys() ?? []),
    ]),
  );
}

export function listUnseenTables(
  context: Offsets,
  server: string,
  tables: readonly { readonly name: string }[],
): string[] {
  const known = new SnapshottedTables(context, server).tables;
  return tables.map(({ name }) => name).filter((name) => known?.has(name) === false);
}
