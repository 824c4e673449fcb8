/** Drizzle, with any of its drivers for PostgreSQL. */
import type { Adapter } from "./adapter.ts";

interface Database {
  execute(text: string): PromiseLike<unknown>;
  selectDistinct(): unknown;
  /** Only the argument of `db.transaction` has it. */
  readonly rollback?: unknown;
}

export const drizzleAdapter: Adapter<Database> = {
  methods: ["execute", "selectDistinct"],
  // A transaction that has ended still runs statements, and each commits by itself.
  placeOf: (database) => (database.rollback === undefined ? "outside" : "unknown"),
  run(database, text, [parameter = ""]) {
    // Only Drizzle's own classes can carry a parameter. Hexadecimal digits cannot end the literal.
    const literal = `convert_from(decode('${Buffer.from(parameter).toString("hex")}', 'hex'), 'UTF8')`;
    return database.execute(text.replace("$1", literal));
  },
};
