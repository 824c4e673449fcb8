/** Runs a statement in a transaction of one of the database libraries, without importing any of them. */
import { KafkaError } from "../kafka-error.ts";

/**
 * A transaction in PostgreSQL: a client of `pg` after BEGIN, or the argument of the function that Drizzle's
 * `transaction`, Kysely's `transaction().execute` or Prisma's `$transaction` calls.
 */
export type DatabaseTransaction = object;

/** The members by which the libraries are told apart. */
interface Members {
  readonly constructor?: { readonly name: string; readonly [drizzleKind]?: string };
  $executeRawUnsafe?(text: string, parameter: string): PromiseLike<unknown>;
  readonly $connect?: unknown;
  readonly _activeProvider?: string;
  executeQuery?(query: object): Promise<unknown>;
  getExecutor?(): { readonly adapter: object };
  readonly isTransaction?: boolean;
  execute?(text: string): PromiseLike<unknown>;
  readonly rollback?: unknown;
  query?(text: string, parameters: readonly string[]): Promise<unknown>;
  readonly escapeLiteral?: unknown;
  readonly totalCount?: number;
  readonly escapeId?: unknown;
}

const drizzleKind: unique symbol = Symbol.for("drizzle:entityKind");

/** `statementOf` gets the SQL expression for the parameter. Rejects if the statement would run outside a transaction. */
export async function executeInTransaction(
  transaction: DatabaseTransaction,
  statementOf: (parameter: string) => string,
  parameter: string,
): Promise<void> {
  const given = transaction as Members;
  const text = statementOf("$1::text");
  const kindInDrizzle = given.constructor?.[drizzleKind];
  if (typeof given.$executeRawUnsafe === "function") {
    requirePostgres(given._activeProvider);
    requireTransaction(
      given.$connect === undefined,
      "Prisma's client",
      "the argument of prisma.$transaction(async (tx) => …)",
    );
    await given.$executeRawUnsafe(text, parameter);
  } else if (typeof given.executeQuery === "function") {
    requirePostgres(given.getExecutor?.().adapter.constructor.name);
    requireTransaction(
      given.isTransaction === true,
      "Kysely's database",
      "the argument of db.transaction().execute(async (trx) => …)",
    );
    const query = { kind: "RawNode", sqlFragments: [text], parameters: [] };
    await given.executeQuery({ sql: text, parameters: [parameter], query, queryId: { queryId: "samsa-outbox" } });
  } else if (kindInDrizzle !== undefined) {
    requirePostgres(kindInDrizzle);
    requireTransaction(
      typeof given.rollback === "function",
      "Drizzle's database",
      "the argument of db.transaction(async (tx) => …)",
    );
    if (given.execute === undefined) throw unknownLibrary();
    // Only Drizzle's own classes can carry a parameter. Hexadecimal digits cannot end the literal.
    await given.execute(
      statementOf(`convert_from(decode('${Buffer.from(parameter).toString("hex")}', 'hex'), 'UTF8')`),
    );
  } else {
    if (given.escapeId !== undefined) requirePostgres("mysql");
    requireTransaction(given.totalCount === undefined, "a pool of pg", "the client on which you have run BEGIN");
    if (typeof given.query !== "function" || given.escapeLiteral === undefined) throw unknownLibrary();
    await given.query(text, [parameter]);
  }
}

function requirePostgres(dialect = ""): void {
  if (/mysql|maria|sqlite|mssql|sqlserver|singlestore|mongo/i.test(dialect))
    throw new KafkaError(
      "BAD_OPTION",
      "addToOutbox needs PostgreSQL. With MySQL or MariaDB, write a table of your own, and publish it with the transform outbox",
    );
}

function requireTransaction(isTransaction: boolean, given: string, wanted: string): void {
  if (!isTransaction)
    throw new KafkaError("BAD_OPTION", `addToOutbox got ${given}, so the row would commit by itself. Pass ${wanted}`);
}

const unknownLibrary = (): KafkaError =>
  new KafkaError("BAD_OPTION", "addToOutbox needs a transaction of pg, Drizzle, Kysely or Prisma");
