/** The replication slot: how much of its log PostgreSQL keeps for the connector. */
import { quoteIdentifier } from "@samsa/env";
import type { Queries } from "../connections/statements.ts";
import { parseLsn } from "../lsn.ts";
import type { PostgresSettings } from "../settings.ts";

interface SlotState {
  readonly plugin: string;
  readonly database: string;
  readonly isActive: boolean;
  readonly isTemporary: boolean;
  /** The `application_name` of the connection that uses it. */
  readonly user: string | null;
  readonly confirmedLsn: bigint;
  /** The oldest log that it retains. */
  readonly restartLsn: bigint;
  /** PostgreSQL has removed log that the slot needs (`max_slot_wal_keep_size`). */
  readonly isLost: boolean;
}

interface SlotRow {
  readonly plugin: string;
  readonly database: string;
  readonly active: boolean;
  readonly temporary: boolean;
  readonly user: string | null;
  readonly lsn: string | null;
  readonly restart: string | null;
  readonly status: string;
}

/** How often a slot is checked until its connection has released it. */
const releaseMs = 50;
const undefinedObject = "42704";
const failoverVersionMin = 170_000;

export class ReplicationSlot {
  readonly name: string;
  readonly #database: Queries;

  constructor(database: Queries, name: string) {
    this.#database = database;
    this.name = name;
  }

  async state(): Promise<SlotState | undefined> {
    const [row] = await this.#database.query<SlotRow>(
      `SELECT plugin, database, active, temporary, confirmed_flush_lsn::text AS lsn, restart_lsn::text AS restart, wal_status AS status,
              (SELECT application_name FROM pg_stat_activity WHERE pid = active_pid) AS user
         FROM pg_replication_slots WHERE slot_name = $1`,
      [this.name],
    );
    if (row === undefined) return undefined;
    const { plugin, database, active: isActive, user, lsn, restart, status } = row;
    return {
      plugin,
      database,
      isActive,
      isTemporary: row.temporary,
      user,
      confirmedLsn: lsn === null ? 0n : parseLsn(lsn),
      restartLsn: restart === null ? 0n : parseLsn(restart),
      isLost: status === "lost",
    };
  }

  /** Returns where the slot begins. PostgreSQL waits for the transactions that are running. */
  async create(settings: Pick<PostgresSettings, "slot.failover">): Promise<bigint> {
    const supporting = `SELECT WHERE current_setting('server_version_num')::int >= ${failoverVersionMin}`;
    const hasFailover = settings["slot.failover"] && (await this.#database.query(supporting)).length > 0;
    const [row] = await this.#database.query<{ lsn: string }>(
      `SELECT lsn::text AS lsn FROM pg_create_logical_replication_slot($1, 'pgoutput'${hasFailover ? ", failover => true" : ""})`,
      [this.name],
    );
    return parseLsn(row?.lsn ?? "");
  }

  /** Passes over the log up to now. */
  async advance(): Promise<bigint> {
    const [row] = await this.#database.query<{ lsn: string }>(
      "SELECT end_lsn::text AS lsn FROM pg_replication_slot_advance($1, pg_current_wal_lsn())",
      [this.name],
    );
    return parseLsn(row?.lsn ?? "");
  }

  /** Before version 18, PostgreSQL fails at a change that is older than the publication. After a recreation, that can be any change. */
  async canDecode(publication: string): Promise<boolean> {
    const newer = await this.#database.query(
      `SELECT FROM pg_replication_slots, pg_publication p WHERE slot_name = $1 AND pubname = $2
          AND age(p.xmin) BETWEEN 0 AND age(catalog_xmin) AND current_setting('server_version_num')::int < 180000`,
      [this.name, publication],
    );
    if (newer.length === 0) return true;
    try {
      await this.#database.query(
        `SELECT count(*) FROM pg_logical_slot_peek_binary_changes($1, NULL, NULL, 'proto_version', '1', 'publication_names', $2)`,
        [this.name, quoteIdentifier(publication)],
      );
      return true;
    } catch (error) {
      if ((error as { readonly code?: unknown }).code === undefinedObject) return false;
      throw error;
    }
  }

  /**
   * Returns the end of the log, and the slots of the standbys that PostgreSQL waits for before it sends that much. A
   * connected standby is only a moment behind, so it does not count. Before version 17, slots have no column `failover`.
   */
  async progress(): Promise<{ readonly endLsn: bigint; readonly absentStandbys: readonly string[] }> {
    const [row] = await this.#database.query<{ lsn: string; absent: string | null }>(
      `SELECT pg_current_wal_flush_lsn()::text AS lsn, (SELECT string_agg(name, ',')
         FROM regexp_split_to_table(lower(current_setting('synchronized_standby_slots', true)), '[[:space:],"]+') name
        WHERE name <> '' AND EXISTS (SELECT FROM pg_replication_slots s WHERE slot_name = $1 AND to_jsonb(s)->>'failover' = 'true')
          AND NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = name AND slot_type = 'physical'
                AND (active OR restart_lsn >= pg_current_wal_flush_lsn()))) AS absent`,
      [this.name],
    );
    return { endLsn: parseLsn(row?.lsn ?? "0/0"), absentStandbys: row?.absent?.split(",") ?? [] };
  }

  /** Whether the database has other slots that read publications. */
  async hasOthers(): Promise<boolean> {
    const others = await this.#database.query(
      "SELECT FROM pg_replication_slots WHERE database = current_database() AND plugin = 'pgoutput' AND slot_name <> $1",
      [this.name],
    );
    return others.length > 0;
  }

  /**
   * A connection of this connector that has just ended may still hold the slot. Returns false if another program uses it,
   * or if it belongs to another database.
   */
  async drop(connector: string, sleep: (delayMs: number) => Promise<void>): Promise<boolean> {
    for (;;) {
      const [found] = await this.#database.query<{ isOwn: boolean; pid: number | null }>(
        `SELECT active_pid AS pid, database = current_database() AND NOT EXISTS (SELECT FROM pg_stat_activity
                  WHERE pid = active_pid AND application_name <> $2::text::name) AS "isOwn"
           FROM pg_replication_slots WHERE slot_name = $1`,
        [this.name, connector],
      );
      if (found === undefined) return true;
      if (!found.isOwn) return false;
      if (found.pid === null) break;
      await this.#database.query("SELECT pg_terminate_backend($1::text::int)", [String(found.pid)]);
      await sleep(releaseMs);
    }
    await this.#database.query("SELECT pg_drop_replication_slot($1)", [this.name]);
    return true;
  }
}
