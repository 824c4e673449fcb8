/** postgres.js. */
import type { Adapter } from "./adapter.ts";

interface Sql {
  unsafe(text: string, parameters: string[]): PromiseLike<unknown>;
  /** Only the argument of `sql.begin` has it. */
  readonly savepoint?: unknown;
}

export const postgresJsAdapter: Adapter<Sql> = {
  methods: ["unsafe"],
  placeOf: (sql) => (sql.savepoint === undefined ? "unknown" : "inside"),
  run: (sql, text, parameters) => sql.unsafe(text, parameters),
};
