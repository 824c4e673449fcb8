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

/** PostgreSQL refuses it outside a transaction. The INSERT takes the same lock, and needs the same privilege. */
const transactionCheck = `LOCK TABLE ${outboxTable} IN ROW EXCLUSIVE MODE`;

const missingTable = `The database has no table ${outboxTable}. Create it in a migration, with the statements in outboxStatements of samsa/client`;
const needsPostgres =
  "addToOutbox needs PostgreSQL. With MySQL or MariaDB, write a table of your own, and publish it with the transform outbox";

/** By the codes of PostgreSQL, and MySQL's number for a syntax error. */
const explanations: ReadonlyMap<string, string> = new Map([
  [
    "25P01",
    "addToOutbox was called outside a transaction, so the row would commit by itself. Pass the argument of your library's transaction function, or the client on which you have run BEGIN",
  ],
  ["42P01", missingTable],
  ["3F000", missingTable],
  ["1064", needsPostgres],
]);

/** `text` has the parameter `$1`. Rejects if the statement would run outside a transaction. */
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
  try {
    if (!adapter.isInTransaction(handle)) await adapter.run(handle, transactionCheck, []);
    await adapter.run(handle, text, [parameter]);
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
