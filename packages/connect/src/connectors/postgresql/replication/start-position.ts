/** Finds the position at which the replication stream starts, and checks that the slot still has its changes. */

import { createProblem, type Problem } from "@samsa/health/problems";
import type { SourceContext } from "../../../connector/index.ts";
import { repairable } from "../../../problems/problem-reporter.ts";
import { TaskFailure } from "../../../problems/task-failure.ts";
import { droppedTableProblems } from "../../debezium/dropped-tables.ts";
import { differentDebeziumKeysProblem } from "../../debezium/earlier-rows.ts";
import { PositionExpired, PositionLost } from "../../debezium/lost-position.ts";
import { parseMessageKeyColumns } from "../../debezium/table-names.ts";
import { formatTableName, listDifferentDebeziumKeys, listTables } from "../catalog/table-catalog.ts";
import { findTablesAlteredSinceSlot } from "../catalog/type-catalog.ts";
import type { PostgresSession } from "../connections/session.ts";
import type { Queries } from "../connections/statements.ts";
import { formatLsn, parseLsn } from "../lsn.ts";
import {
  furthestLsnOf,
  isOffsetWrittenBySamsa,
  type PostgresOffset,
  type PostgresSourcePosition,
  rewindPosition,
  sourceOffsetToWalPosition,
} from "../position.ts";
import type { BlockingTransactionWatch } from "../reading/blocking-transactions.ts";
import { capturedTableFilter, type postgresSettingDefinitions, topicPrefixOf } from "../settings.ts";
import {
  alteredSinceSlotProblem,
  publishedSinceSlotProblem,
  replicaIdentityProblem,
  unpublishableTableProblem,
} from "../table-problems.ts";
import type { Publication } from "./publication.ts";
import type { ReplicationSlot } from "./slot.ts";
import type { TemporarySlot } from "./temporary-slot.ts";
import { findSharedLogEnd, type TimelineHistory } from "./timelines.ts";

export const resnapshotHint =
  "To start again with a snapshot of all rows, stop the connector, delete its offsets and resume it. samsa connect repair does that.";

export interface ReplicationContext {
  readonly database: PostgresSession;
  readonly publication: Publication;
  readonly slot: ReplicationSlot;
  readonly user: string;
}

type Context = SourceContext<typeof postgresSettingDefinitions>;

export interface StartPosition {
  readonly position: PostgresSourcePosition;
  /** `rewound`: the stored position was behind the fork of a failover. */
  readonly origin: "new" | "stored" | "rewound";
  /** The records so far depend on the log up to here. */
  readonly writtenLsn: bigint;
  readonly warnings: readonly Problem[];
}

export interface ServerIdentity {
  /** The result of `readDatabaseIdentity`. */
  readonly database: string | undefined;
  readonly timelines: TimelineHistory;
}

/** A standby has the same identity as its primary. Undefined if the user may not read it. */
export async function readDatabaseIdentity(database: Queries): Promise<string | undefined> {
  const permitted = await database.query("SELECT WHERE has_function_privilege('pg_control_system()', 'EXECUTE')");
  if (permitted.length === 0) return undefined;
  const [found] = await database.query<{ identity: string }>(
    `SELECT system_identifier || '/' || oid AS identity
       FROM pg_control_system(), pg_database WHERE datname = current_database()`,
  );
  return found?.identity;
}

/** Returns undefined if the connector starts from the beginning. */
export async function resolveStoredPosition(
  context: Pick<Context, "config">,
  replication: ReplicationContext,
  offset: PostgresOffset | undefined,
  { database: identity, timelines }: ServerIdentity,
): Promise<StartPosition | undefined> {
  const { config } = context;
  const { database, slot, publication } = replication;
  const stored = sourceOffsetToWalPosition(offset);
  if (offset === undefined || stored === undefined) return undefined;
  const state = await slot.state();
  if (state === undefined && config["slot.drop.on.stop"]) return undefined;
  if (identity !== undefined && (offset.samsa_database ?? identity) !== identity) {
    throw new PositionLost(`the stored position belongs to another server or database. ${resnapshotHint}`);
  }
  // A new publication would lack the column lists and row filters of a dropped one, and so copy what these kept out.
  const expired = async (message: string): Promise<PositionLost> =>
    (await publication.state()) === undefined ? new PositionLost(message) : new PositionExpired(message);
  if (state === undefined) {
    const message = `the replication slot ${slot.name} was dropped, and changes were lost. ${resnapshotHint}`;
    // After a change of slot.name, the earlier slot would keep the database's log for ever.
    const isKnown = identity !== undefined && offset.samsa_database === identity && offset.samsa_slot === slot.name;
    throw isKnown ? await expired(message) : new PositionLost(message);
  }
  const writtenLsn = BigInt(offset.samsa_written_lsn ?? furthestLsnOf(stored));
  const sharedLsn = findSharedLogEnd(offset, timelines, state.confirmedLsn);
  const start: StartPosition =
    sharedLsn !== undefined && furthestLsnOf(stored) > sharedLsn
      ? startAfterFailover(context, { position: stored, writtenLsn }, sharedLsn)
      : { position: stored, origin: "stored", writtenLsn, warnings: [] };
  const { lsn } = start.position;
  if (state.isLost || (isOffsetWrittenBySamsa(offset) && state.confirmedLsn > lsn)) {
    throw await expired(
      `the replication slot ${slot.name} no longer has the changes since the last stop. ${resnapshotHint}`,
    );
  }
  const [end] = await database.query<{ lsn: string }>("SELECT pg_current_wal_insert_lsn()::text AS lsn");
  if (lsn > parseLsn(end?.lsn ?? "")) {
    throw new PositionLost(
      `the stored position is past the end of the write-ahead log, so the database was replaced or restored. ${resnapshotHint}`,
    );
  }
  return { ...start, warnings: [...start.warnings, ...(await migrationProblems(context, replication, offset))] };
}

/** Continues at `sharedLsn`, from where the server's log differs from the one that was read. */
function startAfterFailover(
  { config }: Pick<Context, "config">,
  stored: Pick<StartPosition, "position" | "writtenLsn">,
  sharedLsn: bigint,
): StartPosition {
  const position = rewindPosition(stored.position, sharedLsn);
  if (stored.writtenLsn <= sharedLsn) return { ...stored, position, origin: "rewound", warnings: [] };
  const detail = `After a failover or a restore, the source continues at ${formatLsn(sharedLsn)}, but it had read up to ${formatLsn(stored.writtenLsn)}. Copies can have changes that only the earlier server had.`;
  if (config["snapshot.on.lost.position"]) throw new PositionLost(detail);
  return {
    // The rows of an interrupted snapshot can have such changes too, so it begins again.
    position: { ...position, lastKeys: {}, outdatedColumns: {} },
    origin: "rewound",
    writtenLsn: sharedLsn,
    warnings: [repairable(createProblem("changes-missing", "", detail))],
  };
}

/** Empty unless the offset is Debezium's. */
async function migrationProblems(
  { config }: Pick<Context, "config">,
  { database, slot }: ReplicationContext,
  offset: PostgresOffset,
): Promise<Problem[]> {
  if (offset.lsn === undefined || isOffsetWrittenBySamsa(offset)) return [];
  const warnings: Problem[] = [];
  // Debezium confirms log without changes beyond its offset, so a later slot is no proof of a loss.
  const lastLsn = BigInt(Math.max(offset.lsn, offset.lsn_commit ?? 0));
  if (((await slot.state())?.restartLsn ?? 0n) > lastLsn)
    warnings.push(
      createProblem(
        "changes-missing",
        "",
        `The replication slot ${slot.name} begins after Debezium's position. If the slot was dropped and created again, the changes in between are missing. ${resnapshotHint}`,
      ),
    );
  const customKeyOf = parseMessageKeyColumns(config["message.key.columns"]);
  const entries = (await listDifferentDebeziumKeys(database))
    .filter(capturedTableFilter(config))
    .filter((table) => !customKeyOf(formatTableName(table))?.some((name) => table.columns.includes(name)))
    .map((table) => `${formatTableName(table)}:${table.key}`);
  if (entries.length > 0) warnings.push(differentDebeziumKeysProblem(entries));
  return warnings;
}

/** Prepares the publication and the slot. Unless a snapshot replaces them, the changes in an existing slot are read. */
export async function prepareInitialPosition(
  context: Context,
  { database, publication, slot, user }: ReplicationContext,
  temporary: TemporarySlot | undefined,
  blockers: BlockingTransactionWatch,
): Promise<StartPosition> {
  const { config: settings, name, sleep } = context;
  const state = await slot.state();
  if (state?.isActive) {
    throw new TaskFailure(
      "slot-in-use",
      `the replication slot ${slot.name} is in use by ${state.user || "another connection"}: set another slot.name`,
    );
  }
  const published = await publication.state();
  const isRead = capturedTableFilter(settings);
  const all = await listTables(database);
  const tables = all.filter(isRead);
  const schemas = await database.query<{ nspname: string }>("SELECT nspname FROM pg_namespace");
  const dropped = await droppedTableProblems(context, {
    noun: "table",
    prefix: topicPrefixOf(settings, name),
    schemas: schemas.map(({ nspname }) => nspname),
    tables: all.flatMap((table) => [table, ...table.partitions]).map(formatTableName),
    isRead: (schema, table) => isRead({ schema, table }),
  });
  if (published === undefined) await blockers.during(publication.create(name, tables, temporary !== undefined));
  const missing = tables
    .filter((table) => published?.of(table) === undefined)
    .filter(
      (table) =>
        !replicaIdentityProblem(table, published) &&
        !unpublishableTableProblem(table, { settings, user, publication: published }),
    );
  if (missing.length > 0) await blockers.during(publication.add(missing));
  await blockers.waitForRunningTransactions(database, sleep);
  // A slot that PostgreSQL has invalidated cannot advance.
  if (state?.isLost) await slot.drop(name, sleep);
  const startAt = (lsn: bigint, warnings: readonly Problem[] = []): StartPosition => ({
    position: { lsn, partial: undefined, unfinished: [] },
    origin: "new",
    writtenLsn: 0n,
    warnings: [...dropped, ...warnings],
  });
  if (state === undefined) return startAt(await blockers.during(temporary?.create() ?? slot.create(settings)));
  const needsChanges = !settings["snapshot.mode"].startsWith("initial");
  if (needsChanges && !state.isLost && published !== undefined && (await slot.canDecode(publication.name))) {
    const ids = tables.map(({ id }) => id);
    const altered = await findTablesAlteredSinceSlot(database, ids, slot.name);
    return startAt(state.confirmedLsn, [
      ...tables.filter(({ id }) => altered.has(id)).map(alteredSinceSlotProblem),
      ...(await publication.findAddedSinceSlot(tables, slot.name)).map(publishedSinceSlotProblem),
    ]);
  }
  const warning = createProblem(
    "changes-missing",
    "",
    `The earlier changes in the replication slot ${slot.name} were skipped, because it is ${state.isLost ? "invalidated" : "older than the publication"}.`,
  );
  return startAt(
    await blockers.during(state.isLost ? slot.create(settings) : slot.advance()),
    needsChanges ? [warning] : [],
  );
}
