/** The shapes of the tables that are read, each looked up when it is first needed. */
import { type CatalogColumn, findRoot, listColumns, type TableName, tableText } from "../catalog/table-catalog.ts";
import { TypeCatalog } from "../catalog/type-catalog.ts";
import type { Database } from "../connections/database.ts";
import type { Relation } from "../pgoutput.ts";
import { layoutOfCatalog, layoutOfRelation, type RowLayout } from "../records/row-layout.ts";
import { type ShapeSettings, shapeOfTable, type TableShape } from "../records/table-shape.ts";
import type { SurveyedTable, TableSurvey } from "./table-survey.ts";

export interface ShapesOptions {
  readonly database: Database;
  readonly settings: ShapeSettings;
  readonly survey: Pick<TableSurvey, "remembered">;
  isRead(table: TableName): boolean;
  /** Logs each text once. */
  warn(text: string): void;
}

export class Shapes {
  readonly #options: ShapesOptions;
  readonly #ofRelations = new Map<number, TableShape>();

  constructor(options: ShapesOptions) {
    this.#options = options;
  }

  /** The columns of a snapshot are those that the table's changes have. */
  ofCatalog(table: SurveyedTable, catalog: readonly CatalogColumn[]): Promise<TableShape> {
    const { settings, warn } = this.#options;
    const listed = table.published?.columns;
    let columns = catalog.filter(({ name }) => listed?.includes(name) ?? true);
    const generated = columns.filter(({ isGenerated }) => isGenerated).map(({ name }) => name);
    const text = `Changes of ${tableText(table)} may lack the generated columns ${generated.join(", ")}`;
    if (generated.length > 0 && !settings.reselectsGenerated) warn(`${text}: set reselect.generated.columns=true`);
    else if (generated.length > 0 && layoutOfCatalog(columns).identity.length === 0) {
      warn(`${text}, because the table has no key. So its snapshot omits them, too.`);
      columns = columns.filter(({ isGenerated }) => !isGenerated);
    }
    return this.#shape(table, table.id, layoutOfCatalog(columns));
  }

  /** Returns undefined if the relation was not announced, or is not read. */
  ofRelation(relationId: number): TableShape | undefined {
    return this.#ofRelations.get(relationId);
  }

  /**
   * PostgreSQL announces a relation before its first change, and again when its columns have changed. Without
   * `publish_via_partition_root` it announces partitions, whose changes belong to their root.
   */
  async announce(relation: Relation): Promise<void> {
    const { database, survey, settings, isRead } = this.#options;
    const remembered = survey.remembered(relation.id);
    const root = (await findRoot(database, relation.id)) ?? remembered;
    const table = root !== undefined && root.id !== relation.id && isRead(root) ? root : relation;
    if (!isRead(table)) {
      this.#ofRelations.delete(relation.id);
      return;
    }
    const catalog = await listColumns(database, [table.id]);
    const listed = remembered?.publishedColumns;
    const layout = layoutOfRelation(relation, {
      catalog: catalog.filter(({ name, isGenerated }) => !isGenerated || (listed?.includes(name) ?? true)),
      formerKey: remembered?.key ?? [],
      reselectsGenerated: settings.reselectsGenerated,
    });
    this.#ofRelations.set(relation.id, await this.#shape(table, table.id, layout));
  }

  async #shape({ schema, table }: TableName, tableId: number, layout: RowLayout): Promise<TableShape> {
    const { database, settings, warn } = this.#options;
    // Types are not cached, since an enumeration can get new labels.
    const catalog = new TypeCatalog(database);
    const byId = await catalog.resolve(layout.columns.map(({ typeId }) => typeId));
    const texts = settings.namesTypes ? await catalog.textsOf(layout.columns) : [];
    const shape = shapeOfTable({ schema, table, tableId }, layout, { byId, texts }, settings);
    for (const { name, codec } of shape.columns) {
      const column = `${tableText(shape)}.${name}`;
      if (codec !== undefined || !settings.isIncluded(column)) continue;
      warn(`The column ${column} is left out, because Connect lacks its type: set include.unknown.datatypes=true`);
    }
    return shape;
  }
}
