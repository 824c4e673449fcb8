/** How far a connector is behind its outbox. It only reads. */
import { outboxTable } from "@samsa/client/internals";
import type { Queries } from "../connections/statements.ts";
import { readOutboxAccess } from "./outbox-rows.ts";

/** The age of the oldest row after the connector's position, by the database's clock. Null if there is none. */
export async function readOutboxWaitingMs(database: Queries, position: string): Promise<number | null> {
  if ((await readOutboxAccess(database)) === "missing") return null;
  const [row] = await database.query<{ ms: number | null }>(
    `SELECT (extract(epoch FROM clock_timestamp() - min(created_at)) * 1000)::float8 AS ms
       FROM ${outboxTable} WHERE position IS NULL OR position > $1::int8`,
    [position],
  );
  return row?.ms ?? null;
}
