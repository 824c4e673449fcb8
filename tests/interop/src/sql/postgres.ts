/** PostgreSQL in this process: PGlite, which is compiled from its source to WebAssembly. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { paths } from "../install.ts";

/** The part of PGlite's interface that is used here. It is installed outside of the repository. */
interface Database {
  exec(text: string): Promise<unknown>;
  query(
    text: string,
    parameters: readonly unknown[],
    options: { readonly rowMode: "array" },
  ): Promise<{ readonly rows: readonly (readonly (string | null)[])[] }>;
  close(): Promise<void>;
}

/** Integers that overflow like Java's, where a cast would fail, and array functions. */
const ownFunctions = `
CREATE FUNCTION java_long(numeric) RETURNS bigint IMMUTABLE LANGUAGE sql AS
  $$ SELECT (mod(mod($1 + 2::numeric ^ 63, 2::numeric ^ 64) + 2::numeric ^ 64, 2::numeric ^ 64) - 2::numeric ^ 63)::bigint $$;
CREATE FUNCTION java_int(numeric) RETURNS int IMMUTABLE LANGUAGE sql AS
  $$ SELECT (mod(mod($1 + 2147483648, 4294967296) + 4294967296, 4294967296) - 2147483648)::int $$;
CREATE FUNCTION java_divide(dividend numeric, divisor numeric, scale int) RETURNS numeric IMMUTABLE LANGUAGE sql AS
  $$ SELECT round(sign(dividend) * sign(divisor)
    * div(2 * abs(dividend) * 10::numeric ^ scale + abs(divisor), 2 * abs(divisor)) * ('1e-' || scale)::numeric, scale) $$;
CREATE FUNCTION greatest_item(int[]) RETURNS int IMMUTABLE LANGUAGE sql AS $$ SELECT max(x) FROM unnest($1) x $$;
CREATE FUNCTION sum_of_items(int[]) RETURNS numeric IMMUTABLE STRICT LANGUAGE sql AS
  $$ SELECT COALESCE(sum(x), 0) FROM unnest($1) x $$;
CREATE FUNCTION sorted_items(text[]) RETURNS text[] IMMUTABLE STRICT LANGUAGE sql AS
  $$ SELECT ARRAY(SELECT x FROM unnest($1) x ORDER BY x) $$;
`;

export class Postgres implements AsyncDisposable {
  readonly #database: Database;

  private constructor(database: Database) {
    this.#database = database;
  }

  static async open(statements: readonly string[]): Promise<Postgres> {
    const file = join(paths.postgres, "node_modules", "@electric-sql", "pglite", "dist", "index.js");
    const { PGlite } = (await import(pathToFileURL(file).href)) as { PGlite: { create(): Promise<Database> } };
    const database = await PGlite.create();
    await database.exec(`${ownFunctions}${statements.join("\n")}`);
    return new Postgres(database);
  }

  async run(statements: string): Promise<void> {
    await this.#database.exec(statements);
  }

  /** All values as text. */
  async rows(select: string): Promise<readonly (readonly (string | null)[])[]> {
    const { rows } = await this.#database.query(select, [], { rowMode: "array" });
    return rows;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#database.close();
  }
}
