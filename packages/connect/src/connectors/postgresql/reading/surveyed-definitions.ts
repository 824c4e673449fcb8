/** Derives the definitions of tables from surveys, and from the relations that the stream announces. */
import type { Outdated, PublishedDefinitions } from "../../debezium/published-definitions.ts";
import { formatTableName } from "../catalog/table-catalog.ts";
import type { PostgresTableMapping } from "../records/table-mapping.ts";
import type { DiscoveredTable } from "./table-discovery.ts";
import type { CurrentTableDefinition } from "./table-fingerprints.ts";
import type { CatalogTableMappings } from "./table-mappings.ts";

export class SurveyedDefinitions {
  readonly #published: PublishedDefinitions;
  readonly #shapes: CatalogTableMappings;
  /** The columns of each table at its last survey. A mapping needs queries, so it is only made after a change. */
  readonly #surveyed = new Map<string, string>();
  /** The mappings of changes that differ from their definitions, until the next survey. */
  #announced: PostgresTableMapping[] = [];

  constructor(published: PublishedDefinitions, shapes: CatalogTableMappings) {
    this.#published = published;
    this.#shapes = shapes;
  }

  get isSurveyDue(): boolean {
    return this.#announced.length > 0;
  }

  get droppedColumns(): PublishedDefinitions["droppedColumns"] {
    return this.#published.droppedColumns;
  }

  get newKeys(): PublishedDefinitions["newKeys"] {
    return this.#published.newKeys;
  }

  hadColumn(table: string, column: string): boolean {
    return this.#published.hadColumn(table, column);
  }

  announce(shape: PostgresTableMapping): void {
    if (!this.#published.isCurrent(formatTableName(shape), shape)) this.#announced.push(shape);
  }

  async survey(table: DiscoveredTable, { columns, typeVersions }: CurrentTableDefinition): Promise<Outdated> {
    if (!this.#published.isEnabled) return undefined;
    const name = formatTableName(table);
    const labels = columns.map(({ typeId }) =>
      typeVersions
        .get(typeId)
        ?.labels?.map(([label]) => label)
        .sort(),
    );
    const state = JSON.stringify([columns, labels, table.published?.columns]);
    const found: Outdated[] = [];
    if (this.#surveyed.get(name) !== state)
      found.push(
        this.#published.define(name, await this.#shapes.ofCatalog(table, columns), {
          schema: table.schema,
          table: table.table,
        }),
      );
    this.#surveyed.set(name, state);
    for (const shape of this.#announced)
      if (formatTableName(shape) === name) found.push(this.#published.noteChanges(name, shape));
    if (found.includes("keys")) return "keys";
    const outdated = found.flatMap((each) => each ?? []);
    return outdated.length > 0 ? outdated : undefined;
  }

  /** Ends a survey. */
  store(read: ReadonlyMap<string, unknown>): ReturnType<PublishedDefinitions["store"]> {
    this.#announced = [];
    for (const name of this.#surveyed.keys()) if (!read.has(name)) this.#surveyed.delete(name);
    return this.#published.store(read);
  }
}
