/** The types of a database, as far as columns use them. */
import type { PostgresDatabase } from "../connections/database.ts";

export interface PostgresType {
  /** `typname`, such as `int4`; of the base type if it is a domain. */
  readonly name: string;
  /** The modifier that a domain declares; undefined for all others. */
  readonly domainModifier: number | undefined;
  readonly labels: readonly string[] | undefined;
  readonly element: PostgresType | undefined;
}

interface TypeRow {
  readonly id: number;
  readonly name: string;
  readonly kind: string;
  readonly isBuiltIn: boolean;
  readonly base: number;
  readonly modifier: number;
  /** 0 unless it is written as an array. `point` and `int2vector` have elements, too. */
  readonly element: number;
  readonly labels: readonly string[] | null;
}

const textTypeId = 25;

export class TypeCatalog {
  readonly #database: PostgresDatabase;
  readonly #rows = new Map<number, TypeRow>();

  constructor(database: PostgresDatabase) {
    this.#database = database;
  }

  async resolve(typeIds: readonly number[]): Promise<ReadonlyMap<number, PostgresType>> {
    let missing = typeIds.filter((id) => !this.#rows.has(id));
    while (missing.length > 0) {
      const found = await this.#fetch(missing);
      for (const row of found) this.#rows.set(row.id, row);
      missing = found.flatMap(({ base, element }) => [base, element]).filter((id) => id !== 0 && !this.#rows.has(id));
    }
    return new Map(typeIds.flatMap((id) => (this.#rows.has(id) ? [[id, this.#typeOf(id)]] : [])));
  }

  /**
   * As SQL has them, such as `numeric(10,2)`. Another database lacks the domains and enumerations of this one, so these
   * have the names of their base types. The types must be resolved.
   */
  async textsOf(columns: readonly { readonly typeId: number; readonly typeModifier: number }[]): Promise<string[]> {
    const plain = columns.map(({ typeId, typeModifier }) => this.#plain(typeId, typeModifier));
    const rows = await this.#database.query<{ text: string }>(
      `SELECT format_type((type->>'id')::oid, (type->>'modifier')::int) || (type->>'suffix') AS text
         FROM jsonb_array_elements($1::text::jsonb) WITH ORDINALITY AS types (type, position) ORDER BY position`,
      [JSON.stringify(plain)],
    );
    return rows.map(({ text }) => text);
  }

  #plain(id: number, modifier: number): { readonly id: number; readonly modifier: number; readonly suffix: string } {
    const row = this.#rows.get(id);
    if (row === undefined || row.kind === "e" || row.kind === "c") return { id: textTypeId, modifier: -1, suffix: "" };
    if (row.kind === "d") return this.#plain(row.base, row.modifier);
    if (row.element !== 0) return { ...this.#plain(row.element, modifier), suffix: "[]" };
    return { id, modifier, suffix: "" };
  }

  #fetch(ids: readonly number[]): Promise<TypeRow[]> {
    return this.#database.query<TypeRow>(
      `SELECT oid::int8::float8 AS id, typname AS name, typtype AS kind, typnamespace = 'pg_catalog'::regnamespace AS "isBuiltIn",
              typbasetype::int8::float8 AS base, typtypmod AS modifier,
              CASE WHEN typoutput = 'array_out'::regproc THEN typelem::int8::float8 ELSE 0 END AS element,
              (SELECT array_agg(enumlabel::text ORDER BY enumsortorder) FROM pg_enum WHERE enumtypid = pg_type.oid) AS labels
         FROM pg_type WHERE oid = ANY(string_to_array($1, ',')::oid[])`,
      [ids.join()],
    );
  }

  #typeOf(id: number): PostgresType {
    const row = this.#rows.get(id);
    if (row === undefined) return { name: "unknown", domainModifier: undefined, labels: undefined, element: undefined };
    if (row.kind === "d") {
      const base = this.#typeOf(row.base);
      return { ...base, domainModifier: base.domainModifier ?? (row.modifier >= 0 ? row.modifier : undefined) };
    }
    const element = row.element === 0 ? undefined : this.#typeOf(row.element);
    // A user's composite type or range can have a name such as `money`. Extensions add base types.
    const name = row.isBuiltIn || row.kind === "b" ? row.name : "unknown";
    return { name, domainModifier: undefined, labels: row.labels ?? undefined, element };
  }
}
