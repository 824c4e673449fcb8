/** The publication: which tables' changes PostgreSQL sends. */
import { quoteIdentifier } from "@samsa/env";
import {
  type CatalogRelation,
  type PostgresTableInfo,
  quoteTableName,
  type TableName,
  type TablePartition,
} from "../catalog/table-catalog.ts";
import type { PostgresSession } from "../connections/session.ts";
import { isLockTimeout, isTableGone, type Queries, quoteLiteral } from "../connections/statements.ts";

/** How a table is published. */
export interface PublicationEntry {
  /** Changes when the table leaves the publication and returns, or gets another filter. */
  readonly id: string;
  /** The publication's column list; undefined for all columns. */
  readonly columns: readonly string[] | undefined;
  /** Changes have stored generated columns. */
  readonly sendsGenerated: boolean;
  /** Its partitions have different column lists. `columns` are those that all of them have. */
  readonly hasUnequalLists: boolean;
  /** Like `id`, for the partitions that depend on another entry than the table's. */
  readonly partitionEntries: ReadonlyMap<number, string>;
  /** The partitions that are published as a table above them. PostgreSQL does not send their TRUNCATE. */
  readonly hiddenPartitions: readonly TablePartition[];
  /** The entries with a row filter, of the table or its partitions. */
  readonly filterIds: readonly number[];
}

export interface PublicationVersion {
  /** The transaction that has last changed its options, its name or its owner. */
  readonly transaction: string;
  readonly owner: string;
  /** The last position of a row in `pg_publication`. Each change of a publication takes the next one. */
  readonly lastPosition: number;
}

export interface PublicationState {
  readonly version: PublicationVersion;
  /** False if it has not changed since, or if its only change was a new owner. */
  isAlteredSince(earlier: PublicationVersion): boolean;
  /** Operations that it leaves out, such as `delete`. */
  readonly omitted: readonly string[];
  readonly isOwned: boolean;
  readonly isViaRoot: boolean;
  readonly sendsGenerated: boolean;
  /** Undefined unless the changes of all its rows are published. */
  of(table: PostgresTableInfo): PublicationEntry | undefined;
  /** Whether it has the table by its name alone, as the connector adds it. */
  listsWhole(table: PostgresTableInfo): boolean;
  /** Whether one of the table's partitions has a row filter or a column list. */
  restrictsPartitions(table: PostgresTableInfo): boolean;
}

interface PublicationRow {
  readonly id: number;
  readonly transaction: string;
  readonly owner: string;
  readonly position: number;
  /** Those of all publications. */
  readonly positions: readonly number[];
  readonly isForAllTables: boolean;
  readonly isViaRoot: boolean;
  readonly isOwned: boolean;
  readonly insert: boolean;
  readonly update: boolean;
  readonly delete: boolean;
  readonly truncate: boolean;
  /** PostgreSQL 15 has added schemas, column lists and row filters. */
  readonly hasFilters: boolean;
  /** PostgreSQL 18 has added `publish_generated_columns`. */
  readonly sendsGenerated: boolean;
}

interface Entry {
  readonly id: number;
  /** Of a table or a schema. */
  readonly targetId: number;
  readonly columns?: readonly string[] | null;
  readonly hasFilter?: boolean;
}

/** A page has fewer rows than 1,000. */
const rowPosition = "(ctid::text::point)[0] * 1000 + (ctid::text::point)[1]";

const commentOf = (connector: string): string => `Created by the Samsa connector ${connector}`;
/** The connector's name follows. */
const temporaryComment = "Dropped at the stop of the Samsa connector ";

export class Publication {
  readonly name: string;
  readonly #database: PostgresSession;

  constructor(database: PostgresSession, name: string) {
    this.#database = database;
    this.name = name;
  }

  /** Undefined if it does not exist. The view `pg_publication_tables` is not used, because it locks the tables. */
  async state(database: Queries = this.#database): Promise<PublicationState | undefined> {
    const [row] = await database.query<PublicationRow>(
      `SELECT oid::int8::float8 AS id, xmin::text AS transaction, pubowner::text AS owner, ${rowPosition} AS position,
              (SELECT json_agg(${rowPosition}) FROM pg_publication) AS positions,
              puballtables AS "isForAllTables", pubviaroot AS "isViaRoot", to_jsonb(p) @> '{"pubgencols":"s"}' AS "sendsGenerated",
              pg_has_role(pubowner, 'USAGE') AS "isOwned", pubinsert AS insert, pubupdate AS update, pubdelete AS delete,
              pubtruncate AS truncate, to_regclass('pg_catalog.pg_publication_namespace') IS NOT NULL AS "hasFilters"
         FROM pg_publication p WHERE pubname = $1`,
      [this.name],
    );
    if (row === undefined) return undefined;
    const entries = async (query: string): Promise<Map<number, Entry>> =>
      new Map((await database.query<Entry>(query, [String(row.id)])).map((each) => [each.targetId, each]));
    const filters = `, prqual IS NOT NULL AS "hasFilter",
      (SELECT json_agg(attname) FROM pg_attribute WHERE attrelid = prrelid AND attnum = ANY(prattrs)) AS columns`;
    const tables = await entries(
      `SELECT oid::int8::float8 AS id, prrelid::int8::float8 AS "targetId" ${row.hasFilters ? filters : ""}
         FROM pg_publication_rel WHERE prpubid = $1::text::oid`,
    );
    const schemas = row.hasFilters
      ? await entries(
          `SELECT oid::int8::float8 AS id, pnnspid::int8::float8 AS "targetId"
             FROM pg_publication_namespace WHERE pnpubid = $1::text::oid`,
        )
      : new Map<number, Entry>();
    return {
      omitted: (["insert", "update", "delete", "truncate"] as const).filter((operation) => !row[operation]),
      version: { transaction: row.transaction, owner: row.owner, lastPosition: Math.max(...row.positions) },
      isAlteredSince: (earlier) => earlier.transaction !== row.transaction && !hasOnlyNewOwner(row, earlier),
      isOwned: row.isOwned,
      isViaRoot: row.isViaRoot,
      sendsGenerated: row.sendsGenerated,
      of: (table) => publishedOf(table, row, tables, schemas),
      listsWhole: ({ id }) => tables.has(id) && !isRestricted(tables.get(id)),
      restrictsPartitions: ({ partitions }) =>
        partitions.some(({ ancestors }) => ancestors.some(({ id }) => isRestricted(tables.get(id)))),
    };
  }

  /** The rows of partitions come under the name of the partitioned table. */
  async create(connector: string, tables: readonly PostgresTableInfo[], isTemporary: boolean): Promise<void> {
    const name = quoteIdentifier(this.name);
    const needsGenerated = tables.some((table) =>
      [table, ...table.partitions].some((each) => each.generatedIdentity === "s"),
    );
    const generated = needsGenerated ? ", publish_generated_columns = stored" : "";
    const comment = isTemporary ? temporaryComment + connector : commentOf(connector);
    await this.#database.transaction({}, async (transaction) => {
      transaction.send(`CREATE PUBLICATION ${name} WITH (publish_via_partition_root = true${generated})`);
      transaction.send(`COMMENT ON PUBLICATION ${name} IS ${quoteLiteral(comment)}`);
    });
  }

  /** Omits the tables that it was created with. A slot can take its `catalog_xmin` from an older slot, so more can be found. */
  async findAddedSinceSlot(tables: readonly PostgresTableInfo[], slot: string): Promise<PostgresTableInfo[]> {
    // Unlike pg_publication_namespace, pg_depend exists in all versions. Each entry depends on its publication and its target.
    const rows = await this.#database.query<{ id: number }>(
      `SELECT target.refobjid::int8::float8 AS id FROM pg_replication_slots, pg_publication p
         JOIN pg_depend entry ON refclassid = p.tableoid AND refobjid = p.oid JOIN pg_depend target USING (classid, objid)
        WHERE pubname = $1 AND slot_name = $2 AND entry.xmin <> p.xmin AND age(entry.xmin) BETWEEN 0 AND age(catalog_xmin)`,
      [this.name, slot],
    );
    const added = new Set(rows.map(({ id }) => id));
    return tables.filter((table) =>
      [table, ...table.partitions.flatMap(({ ancestors }) => ancestors)].some(
        ({ id, schemaId }) => added.has(id) || added.has(schemaId),
      ),
    );
  }

  isCreatedBy(connector: string): Promise<boolean> {
    return this.#hasComment(commentOf(connector));
  }

  isTemporary(connector: string): Promise<boolean> {
    return this.#hasComment(temporaryComment + connector);
  }

  async #hasComment(comment: string): Promise<boolean> {
    const found = await this.#database.query(
      "SELECT FROM pg_publication WHERE pubname = $1 AND obj_description(oid, 'pg_publication') = $2",
      [this.name, comment],
    );
    return found.length > 0;
  }

  /**
   * Tables that inherit from these are published only if they are read themselves. One that is gone is skipped.
   *
   * Invariant: no statement waits for a table while it locks another one. A migration that takes them in the other order
   * would fail with a deadlock.
   */
  async add(tables: readonly TableName[]): Promise<void> {
    if (tables.length > 1 && (await this.#alter("ADD", tables, "10ms"))) return;
    for (const table of tables) await this.#alter("ADD", [table], "0");
  }

  /** Skips a table that stays locked, as by an index that is being built. Returns whether it has removed any. */
  async remove(tables: readonly TableName[]): Promise<boolean> {
    let hasChanged = false;
    for (const table of tables) if (await this.#alter("DROP", [table], "1s")) hasChanged = true;
    return hasChanged;
  }

  /** Returns false if one of the tables stays locked or is gone. The publication is then unchanged. */
  async #alter(action: "ADD" | "DROP", tables: readonly TableName[], lockTimeout: string): Promise<boolean> {
    const listed = tables.map((table) => `ONLY ${quoteTableName(table)}`).join(", ");
    try {
      await this.#database.transaction({}, async (transaction) => {
        transaction.send(`SET LOCAL lock_timeout = '${lockTimeout}'`);
        transaction.send(`ALTER PUBLICATION ${quoteIdentifier(this.name)} ${action} TABLE ${listed}`);
      });
      return true;
    } catch (error) {
      if (isLockTimeout(error) || isTableGone(error)) return false;
      throw error;
    }
  }

  async drop(): Promise<void> {
    await this.#database.query(`DROP PUBLICATION IF EXISTS ${quoteIdentifier(this.name)}`);
  }
}

/** Drops the publications for temporary slots: that of this connector, and those of connectors without a session. */
export async function dropTemporaryPublications(database: PostgresSession, connector: string): Promise<void> {
  const unused = await database.query<{ name: string }>(
    `SELECT pubname AS name FROM pg_publication p, obj_description(p.oid, 'pg_publication') comment,
            substr(comment, length($1::text) + 1) connector
      WHERE starts_with(comment, $1::text) AND pg_has_role(pubowner, 'USAGE') AND (connector = $2::text OR NOT EXISTS (
            SELECT FROM pg_stat_activity WHERE datname = current_database() AND application_name = connector::name))`,
    [temporaryComment, connector],
  );
  for (const { name } of unused) await new Publication(database, name).drop();
}

/** A change before the last one would have left a position without a row. */
function hasOnlyNewOwner({ owner, position, positions }: PublicationRow, earlier: PublicationVersion): boolean {
  const added = positions.filter((each) => each > earlier.lastPosition && each <= position).length;
  return owner !== earlier.owner && added > 0 && added === position - earlier.lastPosition;
}

const isRestricted = (entry: Entry | undefined): boolean => Boolean(entry?.hasFilter || entry?.columns);

/**
 * A partition is published with any table above it. With `publish_via_partition_root`, the row filter and column list of
 * the topmost published table apply to it. Otherwise only its own do.
 */
function publishedOf(
  table: PostgresTableInfo,
  publication: PublicationRow,
  tables: ReadonlyMap<number, Entry>,
  schemas: ReadonlyMap<number, Entry>,
): PublicationEntry | undefined {
  const entryOf = ({ id, schemaId }: CatalogRelation): Entry | undefined =>
    publication.isForAllTables ? { id: publication.id, targetId: id } : (schemas.get(schemaId) ?? tables.get(id));
  const own = entryOf(table);
  if (own === undefined && table.partitions.length === 0) return undefined;
  const used = new Set(own !== undefined && table.partitions.length === 0 ? [own] : []);
  const partitionEntries = new Map<number, string>();
  const hiddenPartitions: TablePartition[] = [];
  for (const partition of table.partitions) {
    const entries = partition.ancestors.map(entryOf);
    const level = entries.findLastIndex((each) => each !== undefined);
    const topmost = entries[level];
    if (topmost === undefined) return undefined;
    const applied = publication.isViaRoot ? topmost : entries[0];
    const entry = applied !== undefined && isRestricted(applied) ? applied : { id: topmost.id, targetId: partition.id };
    used.add(entry);
    // A partition can leave a published schema and return.
    const placement = schemas.get(topmost.targetId) === topmost ? `:${partition.ancestors[level]?.placement}` : "";
    if (entry.id !== own?.id) partitionEntries.set(partition.id, `${entry.id}${placement}`);
    if (publication.isViaRoot && level > 0) hiddenPartitions.push(partition);
  }
  const lists = [...used].flatMap(({ columns }) => (columns ? [columns] : []));
  const columns = lists[0]?.filter((name) => lists.every((list) => list.includes(name)));
  return {
    id: own === undefined ? `partitions in ${publication.id}` : String(own.id),
    columns,
    sendsGenerated: publication.sendsGenerated,
    hasUnequalLists: [...used].some((each) => each.columns?.length !== columns?.length),
    partitionEntries,
    hiddenPartitions,
    filterIds: [...used].filter(({ hasFilter }) => hasFilter).map(({ id }) => id),
  };
}

/** The condition of the rows that are published. */
export async function readPublicationRowFilter(
  database: Queries,
  table: PostgresTableInfo,
  published: PublicationEntry | undefined,
): Promise<string> {
  if (published === undefined || published.filterIds.length === 0) return "true";
  const filters = await database.query<{ filter: string; ids: string | null }>(
    `SELECT pg_get_expr(prqual, prrelid) AS filter,
            CASE WHEN prrelid <> $2::text::oid
                 THEN (SELECT string_agg(relid::oid::text, ',') FROM pg_partition_tree(prrelid)) END AS ids
       FROM pg_publication_rel WHERE oid = ANY(string_to_array($1, ',')::oid[])`,
    [published.filterIds.join(), String(table.id)],
  );
  // An entry that is gone must not reveal its rows. The table is read again when its new entry is found.
  if (filters.length < published.filterIds.length) return "false";
  // PostgreSQL plans the whole condition for each partition, so those with the same filter share one term.
  return [...Map.groupBy(filters, ({ filter }) => filter)]
    .map(([filter, entries]) => {
      const partitionIds = entries.flatMap(({ ids }) => ids ?? []).join();
      return partitionIds === "" ? `(${filter})` : `(tableoid <> ALL('{${partitionIds}}'::oid[]) OR (${filter}))`;
    })
    .join(" AND ");
}
