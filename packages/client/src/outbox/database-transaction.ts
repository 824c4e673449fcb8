/** Runs a statement on the outbox in a transaction of one of the database libraries. */
import { KafkaError } from "../kafka-error.ts";
import type { Adapter } from "./adapters/adapter.ts";
import { drizzleAdapter } from "./adapters/drizzle.ts";
import { knexAdapter } from "./adapters/knex.ts";
import { kyselyAdapter } from "./adapters/kysely.ts";
import { pgAdapter } from "./adapters/pg.ts";
import { postgresJsAdapter } from "./adapters/postgres-js.ts";
import { prismaAdapter } from "./adapters/prisma.ts";
import { prisma7Adapter } from "./adapters/prisma-7.ts";
import { functionAdapter } from "./adapters/statement-function.ts";
import { typeOrmAdapter } from "./adapters/typeorm.ts";
import { outboxTable } from "./outbox-table.ts";

/**
 * A transaction in PostgreSQL: a client of `pg` after BEGIN, or the argument that Drizzle, Prisma, Kysely, postgres.js,
 * Knex or TypeORM passes to the function of a transaction. With another library, it is a function that runs a statement
 * in the transaction.
 */
export type DatabaseTransaction = object | ((text: string, parameters: string[]) => PromiseLike<unknown>);

/** The handles of postgres.js and Knex are functions too. */
const adapters: readonly (Omit<Adapter<never>, "methods"> & { readonly methods: readonly string[] })[] = [
  prisma7Adapter,
  prismaAdapter,
  drizzleAdapter,
  kyselyAdapter,
  postgresJsAdapter,
  knexAdapter,
  typeOrmAdapter,
  pgAdapter,
  functionAdapter,
];

/**
 * The first statement gives the transaction its id. The INSERT fails if its own transaction has no id yet, since it then
 * began with the INSERT. A check before the INSERT would not do: the application can roll back between the two.
 */
const assignTransactionId = "SELECT pg_catalog.pg_current_xact_id()::text";
const onlyInTransaction = `WHERE pg_catalog.current_setting(CASE WHEN pg_catalog.pg_current_xact_id_if_assigned() IS NULL
  THEN 'addToOutbox needs a transaction' ELSE 'server_version' END) IS NOT NULL`;

const outsideTransaction =
  "addToOutbox was called outside a transaction, so the row would commit by itself. Pass the argument of your library's transaction function, or the client on which you have run BEGIN";
const missingTable = `The database has no table ${outboxTable}. Create it in a migration, with the statements in outboxStatements of samsa/client`;
const needsPostgres =
  "addToOutbox needs PostgreSQL. With MySQL or MariaDB, write a table of your own, and publish it with the transform outbox";

/** By the codes of PostgreSQL, and MySQL's number for a syntax error. */
const explanations: ReadonlyMap<string, string> = new Map([
  // The unknown setting of `onlyInTransaction`.
  ["42704", outsideTransaction],
  ["42P01", missingTable],
  ["3F000", missingTable],
  ["1064", needsPostgres],
]);

/** `text` is an INSERT … SELECT with the parameter `$1`, and without WHERE. Rejects if it would run outside a transaction. */
export async function executeInTransaction(
  transaction: DatabaseTransaction,
  text: string,
  parameter: string,
): Promise<void> {
  const has = (method: string): boolean => typeof Reflect.get(Object(transaction), method) === "function";
  const adapter = adapters.find(({ methods }) => methods.every(has));
  if (adapter === undefined)
    throw new KafkaError(
      "BAD_OPTION",
      "addToOutbox needs a transaction of pg, postgres.js, Drizzle, Prisma, Kysely, Knex or TypeORM, or a function (text, parameters) that runs a statement in a transaction of PostgreSQL",
    );
  const handle = transaction as never;
  const place = adapter.placeOf(handle);
  if (place === "outside") throw new KafkaError("BAD_OPTION", outsideTransaction);
  try {
    if (place === "unknown") await adapter.run(handle, assignTransactionId, []);
    await adapter.run(handle, place === "unknown" ? `${text} ${onlyInTransaction}` : text, [parameter]);
  } catch (error) {
    const explanation = codesOf(error)
      .map((code) => explanations.get(code))
      .find(Boolean);
    // Other errors stay as they are, since applications retry transactions by their codes.
    throw explanation === undefined
      ? error
      : new KafkaError("BAD_OPTION", explanation, { cause: driverErrorOf(error) });
  }
}

/** The error of Drizzle has the row in its message. */
function driverErrorOf(error: unknown): unknown {
  const { cause, original }: Readonly<Record<string, unknown>> = Object(error);
  return cause ?? original ?? error;
}

function codesOf(error: unknown): string[] {
  return [error, driverErrorOf(error)].flatMap((each) => {
    const { code, sqlState, errno, message }: Readonly<Record<string, unknown>> = Object(each);
    // Prisma 7 has the database's code only in its message.
    return [code === "P2010" ? /Code: `(\w+)`/.exec(String(message))?.[1] : code, sqlState, errno].map(String);
  });
}
