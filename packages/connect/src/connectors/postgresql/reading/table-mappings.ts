/** The shapes of the tables that are read, each looked up when it is first needed. */

import { createProblem, type Problem, type RaiseProblem } from "@samsa/health/problems";
import type { ColumnExclusions } from "../../debezium/exclusions/column-exclusions.ts";
import {
  type CatalogColumn,
  type CatalogTableState,
  findRootTable,
  formatTableName,
  listColumns,
  type TableName,
} from "../catalog/table-catalog.ts";
import { TypeCatalog } from "../catalog/type-catalog.ts";
import type { Queries } from "../connections/statements.ts";
import { parseLsn } from "../lsn.ts";
import type { PgoutputRelation } from "../pgoutput.ts";
import {
  fitsPartitionedTable,
  listedColumnsOf,
  type RowLayout,
  rowLayoutOfCatalog,
  rowLayoutOfRelation,
} from "../records/row-layout.ts";
import {
  buildPostgresTableMapping,
  type PostgresTableMapping,
  type TableMappingSettings,
} from "../records/table-mapping.ts";
import {
  droppedTablePartitionProblem,
  droppedTableProblem,
  generatedKeyProblem,
  generatedWithoutKeyProblem,
  partitionIdentityProblem,
} from "../table-problems.ts";
import type { DiscoveredTable, TableDiscovery } from "./table-discovery.ts";

export interface TableMappingsOptions {
  readonly database: Queries;
  readonly settings: TableMappingSettings;
  readonly exclusions: Pick<ColumnExclusions, "note">;
  readonly survey: Pick<
    TableDiscovery,
    | "noteAnnouncement"
    | "remembered"
    | "surveyed"
    | "reportTemporaryName"
    | "reportTemporaryColumn"
    | "reportSwappedColumns"
    | "reportLateName"
  >;
  isRead(table: TableName): boolean;
  onMapped(shape: PostgresTableMapping): void;
  readonly raise: RaiseProblem;
}

type CatalogOptions = Pick<TableMappingsOptions, "database" | "settings" | "exclusions" | "raise">;

/** The part that needs no replication stream. */
export class CatalogTableMappings {
  readonly #options: CatalogOptions;

  constructor(options: CatalogOptions) {
    this.#options = options;
  }

  /** The columns of a snapshot are those that the table's changes have. */
  ofCatalog(table: DiscoveredTable, catalog: readonly CatalogColumn[]): Promise<PostgresTableMapping> {
    const { settings, exclusions, raise } = this.#options;
    exclusions.note(formatTableName(table), catalog, table.id);
    let columns = listedColumnsOf(catalog, table.published?.columns);
    // A virtual column is never sent.
    const unsent = columns.filter(
      ({ isGenerated, isFilled }) => isGenerated && (isFilled || !table.published?.sendsGenerated),
    );
    const generated = this.generatedAmong(table, unsent);
    if (generated !== "" && settings.reselectsGenerated && rowLayoutOfCatalog(columns).identity.length === 0) {
      raise(generatedWithoutKeyProblem(table, generated));
      columns = columns.filter((each) => !unsent.includes(each));
    }
    return this.shape(table, table.id, rowLayoutOfCatalog(columns));
  }

  /** Returns the names of those that records should have, as one text. */
  generatedAmong(table: TableName, columns: readonly CatalogColumn[]): string {
    const { isIncluded } = this.#options.settings;
    return columns
      .filter(({ name, isGenerated }) => isGenerated && isIncluded(formatTableName(table), name))
      .map(({ name }) => name)
      .join(", ");
  }

  async shape({ schema, table }: TableName, tableId: number, layout: RowLayout): Promise<PostgresTableMapping> {
    const { database, settings, raise } = this.#options;
    // Types are not cached, since an enumeration can get new labels.
    const catalog = new TypeCatalog(database);
    const byId = await catalog.resolve(layout.columns.map(({ typeId }) => typeId));
    const texts = settings.namesTypes ? await catalog.textsOf(layout.columns) : [];
    const shape = buildPostgresTableMapping({ schema, table, tableId }, layout, { byId, texts }, settings);
    for (const { name, codec } of shape.columns) {
      const column = `${formatTableName(shape)}.${name}`;
      if (codec !== undefined || !settings.isIncluded(formatTableName(shape), name)) continue;
      raise(
        createProblem(
          "column-omitted",
          formatTableName(shape),
          `The column ${column} is left out, because its type has no equivalent in Connect. Set include.unknown.datatypes=true and request a snapshot, or list it in column.exclude.list.`,
        ),
      );
    }
    return shape;
  }
}

export class TableMappings extends CatalogTableMappings {
  readonly #options: TableMappingsOptions;
  readonly #ofRelations = new Map<number, PostgresTableMapping>();
  /** By relation. Each change raises its problem, so a snapshot ends it only until the next one. */
  readonly #keyProblems = new Map<number, Problem>();
  /** The last announcement of each relation, and the table to which its changes go. */
  readonly #announcements = new Map<
    number,
    { readonly relation: PgoutputRelation; readonly root: TableName & { readonly id: number } }
  >();
  /** The relations whose table has another name from this position on. */
  readonly #renamed = new Map<number, bigint>();
  /** With `publish_via_partition_root`, the announcement of a partition follows that of its root. */
  #announcedRoot: CatalogTableState | undefined;
  /** The announcement of a relation that is not its partition has followed that of this root. */
  #formerRoot: TableName | undefined;

  constructor(options: TableMappingsOptions) {
    super(options);
    this.#options = options;
  }

  /** Returns undefined if the relation was not announced, or is not read. */
  ofRelation(relationId: number, message: "change" | "truncate"): PostgresTableMapping | undefined {
    // A partition may have come and gone between two surveys. A TRUNCATE announces unrelated tables together.
    if (this.#formerRoot !== undefined && message === "change")
      this.#options.raise(droppedTablePartitionProblem(this.#formerRoot));
    this.#formerRoot = undefined;
    this.#announcedRoot = undefined;
    const problem = message === "change" ? this.#keyProblems.get(relationId) : undefined;
    if (problem !== undefined) this.#options.raise(problem);
    return this.#ofRelations.get(relationId);
  }

  /**
   * PostgreSQL announces a relation before its first change, and again when its columns have changed. Without
   * `publish_via_partition_root` it announces partitions, whose changes belong to their root.
   */
  async announce(relation: PgoutputRelation): Promise<void> {
    const { database, survey, isRead, raise } = this.#options;
    const remembered = survey.remembered(relation.id);
    const found = await findRootTable(database, relation.id);
    const parent = this.#announcedRoot;
    this.#announcedRoot = found?.isPartitioned && found.id === relation.id ? found : undefined;
    const isLostPartition = parent !== undefined && found?.id !== parent.id;
    if (isLostPartition && isRead(parent)) this.#formerRoot = parent;
    else if (found === undefined && remembered === undefined && isRead(relation))
      raise(droppedTableProblem(formatTableName(relation)));
    survey.noteAnnouncement(relation.id);
    survey.reportTemporaryName(relation);
    // Only a name that a survey has seen gets its snapshot.
    const surveyed = survey.surveyed(relation.id)?.root;
    const root = (surveyed?.id === found?.id ? surveyed : found) ?? remembered;
    await this.#map(relation, root === undefined || root.id === relation.id ? relation : root);
  }

  /**
   * Called after each survey. PostgreSQL does not announce a partition again when its root is renamed, and old versions
   * do not announce a table when its schema is renamed.
   */
  async findRenamed(): Promise<void> {
    const { database, survey } = this.#options;
    const renamed = [...this.#announcements].filter(
      ([id, { root }]) =>
        !this.#renamed.has(id) && formatTableName(survey.surveyed(id)?.root ?? root) !== formatTableName(root),
    );
    if (renamed.length === 0) return;
    const [now] = await database.query<{ lsn: string }>("SELECT pg_current_wal_insert_lsn()::text AS lsn");
    for (const [id, { relation, root }] of renamed) {
      this.#renamed.set(id, parseLsn(now?.lsn ?? "0/0"));
      const current = survey.surveyed(id);
      if (current?.root.id === root.id && current.relation.table === relation.table)
        survey.reportLateName(current.root, root);
    }
  }

  get hasRenamed(): boolean {
    return this.#renamed.size > 0;
  }

  /** Called before each transaction. The snapshot under the new name has the earlier ones. */
  async applyNames(commitLsn: bigint): Promise<void> {
    for (const [id, fromLsn] of this.#renamed) {
      if (commitLsn < fromLsn) continue;
      this.#renamed.delete(id);
      const relation = this.#announcements.get(id)?.relation;
      const current = this.#options.survey.surveyed(id);
      if (relation === undefined || current === undefined) continue;
      await this.#map({ ...relation, schema: current.relation.schema, table: current.relation.table }, current.root);
    }
  }

  async #map(relation: PgoutputRelation, root: TableName & { readonly id: number }): Promise<void> {
    const { database, survey, settings, isRead, raise } = this.#options;
    const remembered = survey.remembered(relation.id);
    this.#announcements.set(relation.id, { relation, root });
    this.#keyProblems.delete(relation.id);
    const table = root.id !== relation.id && isRead(root) ? root : relation;
    if (!isRead(table)) {
      this.#ofRelations.delete(relation.id);
      return;
    }
    const catalog = await listColumns(database, [table.id]);
    this.#options.exclusions.note(formatTableName(table), catalog, table.id);
    const own = table === relation ? catalog : await listColumns(database, [relation.id]);
    survey.reportTemporaryColumn({ table, relation, catalog, own });
    survey.reportSwappedColumns({ table, relation, catalog, own });
    const listed = remembered?.publishedColumns;
    const layout = rowLayoutOfRelation(relation, {
      catalog: catalog.filter(({ name, isGenerated }) => !isGenerated || (listed?.includes(name) ?? true)),
      formerKey: remembered?.key ?? [],
      reselectsGenerated: settings.reselectsGenerated,
    });
    if (table !== relation && !fitsPartitionedTable(layout, catalog)) raise(partitionIdentityProblem(table));
    const shape = await this.shape(table, table.id, layout);
    this.#reportGenerated(shape, relation, listedColumnsOf(catalog, listed));
    this.#ofRelations.set(relation.id, shape);
    this.#options.onMapped(shape);
  }

  /** Reports the generated columns that PostgreSQL does not send, unless a query can find them. */
  #reportGenerated(
    shape: PostgresTableMapping,
    { id, columns, identity }: PgoutputRelation,
    catalog: readonly CatalogColumn[],
  ): void {
    const { settings, raise } = this.#options;
    const unsent = catalog.filter(
      ({ name, isGenerated }) => isGenerated && !columns.some((each) => each.name === name),
    );
    const usesPrimaryKey = identity === "key" || !shape.hasCustomKey;
    const inKey = unsent.filter((each) => each.isInIdentityIndex || (each.isPrimaryKey && usesPrimaryKey));
    const names = this.generatedAmong(shape, unsent);
    if (inKey.length > 0)
      this.#keyProblems.set(id, generatedKeyProblem(shape, inKey.map(({ name }) => name).join(", ")));
    else if (names !== "" && !settings.reselectsGenerated) {
      raise(
        createProblem(
          "column-omitted",
          formatTableName(shape),
          `Changes of ${formatTableName(shape)} lack the generated columns ${names}. Set reselect.generated.columns=true and request a snapshot, or list them in column.exclude.list.`,
        ),
      );
    } else if (names !== "" && shape.identity.length === 0) raise(generatedWithoutKeyProblem(shape, names));
  }
}
