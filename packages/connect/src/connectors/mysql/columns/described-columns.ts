/** The columns of a table for those who describe or verify it beside the source's task. */
import type { TablesContext } from "../../../connector/rows/comparable.ts";
import type { MysqlColumn } from "../records/table-mapping.ts";
import type { mysqlSettingDefinitions } from "../settings.ts";
import { looksRenamed } from "./column-renames.ts";
import { type TrackedColumns, trackColumns } from "./tracked-columns.ts";

const [pollMs, waitMsMax] = [100, 20_000];

export interface DescribedColumns extends TrackedColumns {
  readonly columns: readonly MysqlColumn[];
}

/**
 * Only the task can tell a renamed column from a new one. So after a migration, the returned function waits until the
 * task has read it. Otherwise an import would lack a former name, and read NULL in all older rows.
 */
export function createColumnDescriber(
  context: TablesContext<typeof mysqlSettingDefinitions>,
  prefix: string,
): (table: string, readCatalog: () => Promise<readonly MysqlColumn[]>) => Promise<DescribedColumns> {
  const load = (): TrackedColumns => trackColumns(context, { prefix, isObserver: true });
  let tracked = load();
  return async (table, readCatalog) => {
    for (let waitedMs = 0; waitedMs <= waitMsMax; waitedMs += pollMs) {
      const { history, exclusions, renames } = tracked;
      const columns = await readCatalog();
      const layout = history.layoutOf(table);
      const names = layout?.columns.map(({ name }) => name) ?? [];
      if (layout !== undefined) renames.load(table, layout);
      const isUncertain =
        looksRenamed(names, columns) ||
        names.some((name) => renames.allNamesOf(table, name).length > 1) ||
        exclusions.secretsOf(table).size > 0;
      if (history.noteCatalog(table, columns)) return { ...tracked, columns };
      if (!isUncertain) {
        history.settle(table, columns);
        return { ...tracked, columns };
      }
      await context.sleep(pollMs);
      tracked = load();
    }
    throw new Error(
      `The source has not read the last migration of ${table} yet. Resume the source if it is stopped, and try again.`,
    );
  };
}
