/** Takes the SQL of a Drizzle query, and the function with which Drizzle converts the rows of its driver. */
import type { CompiledBuilder } from "./converted-query.ts";

type Mapper = (rows: unknown[][]) => unknown;

interface Decoder {
  mapFromDriverValue(value: unknown): unknown;
}

/** The members of Drizzle 0.45 and 1.0 that are used here. */
interface DrizzleQuery {
  toSQL(): { readonly sql: string; readonly params: readonly unknown[] };
  _prepare?(): unknown;
  /** Only 1.0 has codecs, which depend on the driver. */
  readonly dialect: { readonly codecs?: unknown };
  readonly session?: unknown;
  readonly config: { readonly fields?: object };
  readonly mode?: "first" | "many";
  readonly joinsNotNullableMap?: Readonly<Record<string, boolean>>;
}

interface SelectedField {
  readonly path: readonly string[];
  readonly decoder: Decoder;
  /** The table, if the field is a column. */
  readonly table: string | undefined;
}

/** A subquery is a proxy, which looks for its own `constructor` among its columns. */
const kindOf = (entity: unknown): string | undefined =>
  Object.getPrototypeOf(Object(entity))?.constructor?.[Symbol.for("drizzle:entityKind")];

/** The codecs of 1.0 expect the values of their driver. These have the codecs of `pg` for results. */
const sessionsLikePg: readonly unknown[] = ["NodePgSession", "NeonSession", "NeonHttpSession"];

export const isDrizzleQuery = (query: unknown): query is DrizzleQuery =>
  kindOf(query) !== undefined && "toSQL" in (query as object);

export function compileDrizzle(query: DrizzleQuery): CompiledBuilder {
  const { fields } = query.config;
  const { compiled, map } =
    query.dialect.codecs === undefined && fields !== undefined
      ? { compiled: query.toSQL(), map: selectMapper(fields, query.joinsNotNullableMap ?? {}) }
      : prepare(query);
  if (compiled.params.some((value) => [value, Object(value).value].map(kindOf).includes("Placeholder")))
    throw new TypeError("A live query takes no placeholders. Build it with its values.");
  const convert = (rows: unknown[][]): unknown[] =>
    query.mode === "first" ? rows.map((row) => map([row])) : (map(rows) as unknown[]);
  return { compiled, exact: "drizzle", convert };
}

/** Prepares the query with a session that only keeps its arguments. */
function prepare(query: DrizzleQuery): { compiled: ReturnType<DrizzleQuery["toSQL"]>; map: Mapper } {
  if (query.dialect.codecs !== undefined && !sessionsLikePg.includes(kindOf(query.session)))
    throw new TypeError(
      'Build the live queries of Drizzle 1 with "drizzle-orm/node-postgres". Its drizzle.mock() needs no connection.',
    );
  let given: unknown[] = [];
  const session = { prepareQuery: (...all: unknown[]) => (given = all) };
  (Object.create(query, { session: { value: session } }) as DrizzleQuery)._prepare?.();
  const map = given.find((each) => typeof each === "function");
  if (map === undefined) throw new TypeError("A live query must be a select or a relational query of Drizzle.");
  return { compiled: given[0] as ReturnType<DrizzleQuery["toSQL"]>, map: map as Mapper };
}

/** Drizzle 0.45 converts a select inside each driver's session, so this applies the selection's decoders itself. */
function selectMapper(selection: object, isAlwaysJoined: Readonly<Record<string, boolean>>): Mapper {
  const fields = selectedFields(selection, []);
  // Such an object is null if all its columns are of one outer table, and the first of them is null.
  const optional = Object.keys(selection).flatMap((name) => {
    const [first, ...others] = fields.filter(({ path, table }) => path[0] === name && path.length === 2 && table);
    const isOptional = first && !isAlwaysJoined[first.table as string] && others.every((f) => f.table === first.table);
    return isOptional ? { name, key: first.path[1] as string } : [];
  });
  return (rows) =>
    rows.map((values) => {
      const row: Record<string, unknown> = {};
      for (const [at, { path, decoder }] of fields.entries()) {
        let parent = row;
        for (const name of path.slice(0, -1)) {
          parent[name] ??= {};
          parent = parent[name] as typeof row;
        }
        parent[path.at(-1) as string] = values[at] === null ? null : decoder.mapFromDriverValue(values[at]);
      }
      for (const { name, key } of optional) if ((row[name] as typeof row)[key] === null) row[name] = null;
      return row;
    });
}

function selectedFields(selection: object, outer: readonly string[]): SelectedField[] {
  return Object.entries(selection).flatMap(([name, field]): SelectedField | SelectedField[] => {
    const path = [...outer, name];
    if (kindOf(field) === undefined) return selectedFields(field, path);
    if (Symbol.for("drizzle:Columns") in field) return selectedFields(field[Symbol.for("drizzle:Columns")], path);
    if (kindOf(field)?.endsWith("Subquery")) return { path, decoder: field._.sql.decoder, table: undefined };
    return "mapFromDriverValue" in field
      ? { path, decoder: field, table: field.table[Symbol.for("drizzle:Name")] }
      : { path, decoder: field.decoder ?? field.sql.decoder, table: undefined };
  });
}
