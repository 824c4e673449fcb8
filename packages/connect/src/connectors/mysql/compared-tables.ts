/** Reads the tables of a MySQL or MariaDB source for a verification. */

import {
  type DatabaseTable,
  type DatabaseTables,
  type OffsetReader,
  rowFieldsOf,
  type TableRows,
  type TablesContext,
} from "../../connector/rows/comparable.ts";
import { sanitizeTopicName } from "../debezium/envelope-schema.ts";
import { listUnseenTables } from "../debezium/known-tables.ts";
import { type CatalogTable, fullTableName, readCatalogColumns, readIndexes, readUniqueKeys } from "./catalog.ts";
import { createColumnDescriber } from "./columns/described-columns.ts";
import { MysqlDatabase } from "./database.ts";
import { readCollations, readMysqlLocale } from "./database-locale.ts";
import { isAtOrAfterPosition, isSameBinlogPosition, sourceOffsetToBinlogPosition } from "./position.ts";
import { ReadTables } from "./read-tables.ts";
import { snapshotChangeOrigin } from "./reading/snapshot.ts";
import { beginSnapshot } from "./reading/snapshot-start.ts";
import { createMysqlRecordParts, topicPrefixOf } from "./reading/source-run.ts";
import { buildMysqlTableMapping } from "./records/table-mapping.ts";
import { type MysqlServerFlavor, mysqlAddressOf, type mysqlSettingDefinitions } from "./settings.ts";

export async function openMysqlTables(
  context: TablesContext<typeof mysqlSettingDefinitions>,
  flavor: MysqlServerFlavor,
  version: string,
): Promise<DatabaseTables> {
  const prefix = topicPrefixOf(context);
  const describeColumns = createColumnDescriber(context, prefix);
  // An idle connection could expire, and one with an unfinished query cannot be used again.
  const connect = (): Promise<MysqlDatabase> =>
    MysqlDatabase.open(mysqlAddressOf(context.config), flavor, context.clock);

  async function open(table: CatalogTable): Promise<TableRows> {
    const losses = new Set<string>();
    await using catalog = await connect();
    const { columns, ...tracked } = await describeColumns(fullTableName(table), () =>
      readCatalogColumns(catalog, table),
    );
    const createParts = () =>
      createMysqlRecordParts(
        context,
        { flavor, version, raise: ({ details }) => void losses.add(details.join(" ")) },
        tracked,
      );
    const shape = buildMysqlTableMapping(table, columns, table.roles, createParts().shapeSettings);
    return {
      keySchema: shape.keySchema,
      fields: rowFieldsOf(shape.envelope),
      columnTypes: shape.columnTypes,
      losses,
      source: undefined,
      async *read() {
        await using database = await connect();
        const { records } = createParts();
        const origin = snapshotChangeOrigin({ context }, { file: "", pos: 0 });
        for await (const row of database.rows(table, columns)) {
          records.add(shape, null, row, origin);
          if (records.fill >= 0.5) yield records.take();
        }
        yield records.take();
      },
    };
  }

  await using database = await connect();
  const tables = (await new ReadTables(context.config, prefix, context.offsetOf).list(database)).map(
    (table): DatabaseTable => ({
      name: fullTableName(table),
      topic: sanitizeTopicName(`${prefix}.${fullTableName(table)}`),
      open: () => open(table),
      async listUniqueKeys() {
        await using catalog = await connect();
        return await readUniqueKeys(catalog, table);
      },
      async listCollations() {
        await using catalog = await connect();
        return await readCollations(catalog, table);
      },
      async listIndexes() {
        await using catalog = await connect();
        return await readIndexes(catalog, table);
      },
    }),
  );
  const positionIn = (offsetOf: OffsetReader) => sourceOffsetToBinlogPosition(offsetOf({ server: prefix }))?.position;
  return {
    tables,
    unfinished: (offsetOf) => positionIn(offsetOf)?.unfinished ?? tables.map(({ name }) => name),
    unseen: (offsetOf) => listUnseenTables({ offsetOf }, prefix, tables),
    async readLocale() {
      await using database = await connect();
      return await readMysqlLocale(database);
    },
    async mark() {
      await using database = await connect();
      const end = await beginSnapshot(context, database, undefined);
      return (offsetOf) => {
        const position = positionIn(offsetOf);
        return position !== undefined && (isSameBinlogPosition(position, end) || isAtOrAfterPosition(position, end));
      };
    },
    [Symbol.asyncDispose]: async () => {},
  };
}
