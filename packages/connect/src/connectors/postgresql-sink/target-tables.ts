/** Finds the table of each change. */
import type { RowChange } from "../../connector/rows/row-change.ts";
import { quoteTableName, type TableName } from "../postgresql/catalog/table-catalog.ts";
import { truncatePostgresIdentifier } from "./stored-names.ts";
import type { TargetTableOptions } from "./target-columns.ts";
import { TargetTable } from "./target-table.ts";

export class TargetTables {
  readonly #format: string;
  readonly #options: TargetTableOptions;
  readonly #known = new Map<string, TargetTable>();
  /** Where the rows of a topic came from, for deletes without a value. */
  readonly #sourceOf = new Map<string, TableName>();

  constructor(format: string, options: TargetTableOptions) {
    this.#format = format;
    this.#options = options;
  }

  /** The table may have been altered. */
  forgetCatalog(name: TableName): void {
    this.#known.get(quoteTableName(name))?.forgetCatalog();
  }

  group(changes: readonly RowChange[]): Map<TargetTable, RowChange[]> {
    const groups = new Map<TargetTable, RowChange[]>();
    for (const change of changes) {
      const table = this.#tableOf(change);
      const group = groups.getOrInsert(table, []);
      group.push(change);
    }
    return groups;
  }

  #tableOf({ topic, source }: RowChange): TargetTable {
    if (source !== undefined) this.#sourceOf.set(topic, source);
    const name = targetTableNameOf(this.#format, { topic, source: this.#sourceOf.get(topic) });
    const known = this.#known.get(quoteTableName(name)) ?? new TargetTable(name, this.#options);
    this.#known.set(quoteTableName(name), known);
    return known;
  }
}

export function targetTableNameOf(format: string, { topic, source }: Pick<RowChange, "topic" | "source">): TableName {
  const own = source ?? tableIn(topic);
  const words: Readonly<Record<string, string>> = {
    topic,
    schema: own.schema,
    table: own.table,
    flatTopic: topic.replaceAll(".", "_"),
  };
  const text = format.replaceAll(/\$\{(\w+)\}/g, (all, word: string) => words[word] ?? all);
  const { schema, table } = format === "" ? own : tableIn(text, 2);
  return { schema: truncatePostgresIdentifier(schema), table: truncatePostgresIdentifier(table) };
}

/** "prefix.schema.table" and "schema.table"; any other name is a table of the schema public. */
function tableIn(text: string, partsMin = 3): TableName {
  const parts = text.split(".");
  const [schema, table] = parts.slice(-2);
  return parts.length >= partsMin && schema && table ? { schema, table } : { schema: "public", table: text };
}
