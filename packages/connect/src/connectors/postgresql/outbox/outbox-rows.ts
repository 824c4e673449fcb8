/**
 * The statements on the outbox table.
 *
 * Invariant: positions become visible in their order, because rows get them after their commit and under a lock. So one
 * position says which rows a connector has passed, whatever becomes of the slot, and a dump of the database keeps it.
 *
 * Invariant: the last removed row stays, without its content. So a connector that meets it has missed rows.
 */
import { outboxSchema, outboxTable } from "@samsa/client/internals";
import type {
  OutboxDestination,
  OutboxMessage,
  OutboxPosition,
  OutboxRefusals,
} from "../../../connector/rows/outbox.ts";
import type { PostgresSession } from "../connections/session.ts";
import type { Queries } from "../connections/statements.ts";

const batchRowsMax = 1000;
const batchBytesMax = 8 * 1024 * 1024;
const rowBytesMax = 16 * 1024 * 1024;
const refusedDestinationsMax = 1000;
const keptFor = "7 days";

/** A longer name is invalid anyway. */
const destinationColumns = "kind, left(topic, 250) AS topic";
/** `$1` is the connector's name. */
const isRefused = "(refusals IS NOT NULL AND refusals ? $1)";
const isOld = `delivered_at < now() - interval '${keptFor}'`;
/** The first key of the advisory lock that the sessions of all permanent connectors share. The second key is 1. */
const permanentLock = `hashtext('${outboxTable}')`;

export interface OutboxBatch {
  readonly messages: readonly OutboxMessage[];
  readonly end: OutboxPosition;
  /** If rows before the end are removed: when the last of them was written, in ISO 8601. */
  readonly removedUntil: string | undefined;
}

export interface OutboxProbe {
  readonly hasNew: boolean;
  /** There are more new rows than a batch has. */
  readonly hasBacklog: boolean;
  readonly last: OutboxPosition | null;
}

export interface RefusedRows extends OutboxDestination {
  readonly count: number;
  /** Of the first row. */
  readonly id: string;
  readonly reason: string;
}

interface StoredRow extends Omit<OutboxMessage, "refusal"> {
  readonly bytes: number;
  readonly isRefused: boolean;
  readonly removedUntil: string | null;
}

export type OutboxAccess = "missing" | "denied" | "granted";

export async function readOutboxAccess(database: Queries): Promise<OutboxAccess> {
  const [table] = await database.query<{ isGranted: boolean }>(
    `SELECT has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT')
            AND has_table_privilege(c.oid, 'UPDATE') AND has_table_privilege(c.oid, 'DELETE') AS "isGranted"
       FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE nspname = $1 AND relname = $2`,
    [outboxSchema, outboxTable.slice(outboxSchema.length + 1)],
  );
  return table === undefined ? "missing" : table.isGranted ? "granted" : "denied";
}

export class OutboxRows {
  readonly #database: PostgresSession;
  readonly #connector: string;

  constructor(database: PostgresSession, connector: string) {
    this.#database = database;
    this.#connector = connector;
  }

  /** Lasts until the session ends. */
  async announcePermanentConnector(): Promise<void> {
    await this.#database.query(`SELECT FROM pg_advisory_lock_shared(${permanentLock}, 1)`);
  }

  async hasPermanentConnector(): Promise<boolean> {
    const locks = await this.#database.query(
      `SELECT 1 FROM pg_locks WHERE locktype = 'advisory' AND (classid, objid, objsubid) = (${permanentLock}::oid, 1, 2)
          AND database = (SELECT oid FROM pg_database WHERE datname = current_database())`,
    );
    return locks.length > 0;
  }

  /** The last row that was delivered more than a week ago, and that has no refused row before it. */
  async findLastOld(): Promise<OutboxPosition | undefined> {
    const [last] = await this.#database.query<OutboxPosition>(
      `SELECT position::text, id FROM ${outboxTable} message WHERE ${isOld} AND position < (
         SELECT coalesce(min(position), ${2n ** 63n - 1n}) FROM ${outboxTable} WHERE refusals IS NOT NULL)
        ORDER BY message.position DESC LIMIT 1`,
    );
    return last;
  }

  /** Writes nothing, because each write moves the log, which wakes the connector again. */
  async probe(): Promise<OutboxProbe> {
    const hasNewAt = (offset: number): string =>
      `(SELECT number FROM ${outboxTable} WHERE position IS NULL ORDER BY position, number OFFSET ${offset} LIMIT 1) IS NOT NULL`;
    const [row] = await this.#database.query<OutboxProbe>(
      `SELECT ${hasNewAt(0)} AS "hasNew", ${hasNewAt(batchRowsMax)} AS "hasBacklog",
              (SELECT json_build_object('position', position::text, 'id', id) FROM ${outboxTable}
                WHERE position IS NOT NULL ORDER BY position DESC LIMIT 1) AS last`,
    );
    return row ?? { hasNew: false, hasBacklog: false, last: null };
  }

  /**
   * Gives positions to a batch of new rows, in the order of their inserts. Positions are at least the time in
   * microseconds, so they also grow for other connectors after the table was emptied or restored.
   *
   * The batch has the oldest rows, or the oldest rows of each queue and topic in turns. The latter reads all new rows.
   */
  async assignPositions(after: string, choice: "oldest" | "in turns"): Promise<void> {
    const chosen =
      choice === "oldest"
        ? `position IS NULL ORDER BY position, number LIMIT ${batchRowsMax}`
        : `id = ANY(ARRAY(
             SELECT id FROM ${outboxTable} WHERE position IS NULL
              ORDER BY row_number() OVER (PARTITION BY topic COLLATE "C" ORDER BY number), number LIMIT ${batchRowsMax}))
           AND position IS NULL`;
    await this.#database.transaction({ mode: "ISOLATION LEVEL READ COMMITTED" }, async (transaction) => {
      transaction.send(`SELECT FROM pg_advisory_xact_lock(hashtext('${outboxTable}'))`);
      transaction.send(
        `WITH batch AS (
           SELECT id, row_number() OVER (ORDER BY number) AS place FROM (
             SELECT id, number FROM ${outboxTable} WHERE ${chosen} FOR UPDATE SKIP LOCKED) unplaced)
         UPDATE ${outboxTable} message SET delivered_at = now(), position = place + (
           SELECT greatest(max(position), $1::int8, (extract(epoch FROM now()) * 1e6)::int8) FROM ${outboxTable})
           FROM batch WHERE message.id = batch.id`,
        [after],
      );
    });
  }

  /** Returns the next batch. It omits the rows that are refused already, which `retry` moves to the end. */
  async read(after: string): Promise<OutboxBatch | undefined> {
    const ifSmall = (column: string): string => `CASE WHEN bytes <= ${rowBytesMax} THEN ${column} END`;
    const rows = await this.#database.query<StoredRow>(
      `SELECT id, position::text, ${destinationColumns}, bytes::float8, ${isRefused} AS "isRefused",
              CASE WHEN removed THEN to_json(date_trunc('second', created_at)) #>> '{}' END AS "removedUntil",
              ${ifSmall("key")} AS key, ${ifSmall("value")} AS value, ${ifSmall("headers::text")} AS headers,
              least(greatest(ceil(extract(epoch FROM due_at)::float8 * 1000), 0), ${Number.MAX_SAFE_INTEGER}) AS "dueAtMs"
         FROM (SELECT *, sum(bytes) OVER (ORDER BY position) - bytes AS bytes_before FROM (
                 SELECT *, coalesce(octet_length(key), 0)::int8 + coalesce(octet_length(value), 0)
                           + coalesce(octet_length(headers::text), 0) AS bytes
                   FROM ${outboxTable} WHERE position > $2::int8 ORDER BY position LIMIT ${batchRowsMax}) next) summed
        WHERE bytes_before < ${batchBytesMax} ORDER BY summed.position`,
      [this.#connector, after],
    );
    const end = rows.at(-1);
    const refusalOf = ({ bytes }: StoredRow): string | undefined =>
      bytes > rowBytesMax ? `It has ${bytes} bytes, and a row may have ${rowBytesMax}.` : undefined;
    const messages = rows
      .filter((row) => !row.isRefused && row.removedUntil === null)
      .map((row) => ({ ...row, refusal: refusalOf(row) }));
    const removedUntil = rows.findLast((row) => row.removedUntil !== null)?.removedUntil ?? undefined;
    return end && { messages, end, removedUntil };
  }

  async refuse(refusals: OutboxRefusals): Promise<void> {
    await this.#database.query(
      `UPDATE ${outboxTable} SET refusals = coalesce(refusals, '{}') || jsonb_build_object($1::text, refused.value)
         FROM json_each_text($2::text::json) refused WHERE id = refused.key::uuid`,
      [this.#connector, JSON.stringify(Object.fromEntries(refusals))],
    );
  }

  listRefused(): Promise<RefusedRows[]> {
    return this.#database.query<RefusedRows>(
      `SELECT DISTINCT ON (1, 2) ${destinationColumns}, id, refusals ->> $1::text AS reason,
              count(*) OVER (PARTITION BY kind, left(topic, 250))::float8 AS count
         FROM ${outboxTable} WHERE ${isRefused} ORDER BY 1, 2, position LIMIT ${refusedDestinationsMax}`,
      [this.#connector],
    );
  }

  /** Makes the refused rows of a destination new again. */
  async retry({ kind, topic }: OutboxDestination): Promise<void> {
    await this.#database.query(
      `UPDATE ${outboxTable} SET refusals = nullif(refusals - $1::text, '{}'), position = NULL, delivered_at = NULL
        WHERE ${isRefused} AND kind = $2 AND topic = $3`,
      [this.#connector, kind, topic],
    );
  }

  /**
   * Returns the last of these positions that belongs to this outbox. The rows up to there that none of their connectors
   * has delivered count as refused by this one.
   */
  async takeOver(positions: ReadonlyMap<string, OutboxPosition>): Promise<OutboxPosition | undefined> {
    const others = JSON.stringify(Array.from(positions, ([connector, position]) => ({ connector, ...position })));
    const [last] = await this.#database.query<OutboxPosition>(
      `WITH other AS (
         SELECT connector, position, id FROM json_to_recordset($2::text::json) AS given (connector text, position int8, id text)
          WHERE EXISTS (SELECT FROM ${outboxTable} passed WHERE passed.position = given.position AND passed.id::text = given.id)),
       marked AS (
         UPDATE ${outboxTable} message SET refusals = coalesce(refusals, '{}') || jsonb_build_object($1::text,
                  (SELECT coalesce(min(message.refusals ->> connector), 'It is not delivered yet.') FROM other))
          WHERE position <= (SELECT max(position) FROM other) AND NOT EXISTS (
            SELECT FROM other WHERE message.position <= other.position AND NOT coalesce(message.refusals ? connector, false)))
       SELECT position::text, id FROM other ORDER BY other.position DESC LIMIT 1`,
      [this.#connector, others],
    );
    return last;
  }

  /** Removes a batch of the old rows up to the position, and returns whether more may follow. */
  async removeDelivered(upTo: string): Promise<boolean> {
    const deleted = await this.#database.query(
      `WITH batch AS (
         SELECT id, position FROM (
           SELECT id, position, delivered_at FROM ${outboxTable} WHERE position <= $2::int8 AND NOT ${isRefused}
            ORDER BY position LIMIT ${batchRowsMax}) first WHERE ${isOld}),
       last AS (SELECT id FROM batch ORDER BY position DESC LIMIT 1),
       emptied AS (
         UPDATE ${outboxTable} SET removed = true, key = NULL, value = NULL, headers = NULL, refusals = NULL
          WHERE id = (SELECT id FROM last) AND NOT removed)
       DELETE FROM ${outboxTable} WHERE id = ANY(ARRAY(SELECT id FROM batch EXCEPT SELECT id FROM last)) RETURNING 1`,
      [this.#connector, upTo],
    );
    return deleted.length === batchRowsMax - 1;
  }
}
