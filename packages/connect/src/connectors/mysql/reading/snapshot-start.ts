/**
 * Begins the transaction of a snapshot, and finds its position in the binlog.
 *
 * MariaDB knows that position, except during an XA COMMIT. Then, and in MySQL, writes have to wait for a moment. Without
 * a lock, the position is read first: then the binlog repeats some changes that the snapshot has, and none is lost.
 */
import { ConfigurationRefused } from "../../../connector/index.ts";
import type { TableName } from "../binlog/statements.ts";
import { fullTableName } from "../catalog.ts";
import { MysqlDatabase, quoteQualifiedName } from "../database.ts";
import { hasGtidsMissingFrom } from "../gtids.ts";
import { type BinlogPosition, isSameBinlogPosition } from "../position.ts";
import type { MysqlConnectorContext, MysqlSourceRun } from "./source-run.ts";

export interface SnapshotBinlogPosition extends BinlogPosition {
  /** False if the snapshot may have changes that follow the position. */
  readonly isExact: boolean;
  /** Set if the snapshot may lack a commit that precedes the position. */
  readonly warning?: string | undefined;
}

/** Lists the tables whose rows will be read. */
type TableLister = () => Promise<readonly TableName[]>;

const globalLock = "FLUSH TABLES WITH READ LOCK";
/** Writers wait while a lock is requested. */
const lockWaitSeconds = 2;
/** A transaction is in the binlog before snapshots have it. Without a lock and GTIDs, nothing shows when they do. */
const commitWaitMs = 1000;
const pollMs = 100;
const attemptsMax = 50;
const deniedCodes: ReadonlySet<unknown> = new Set([1044, 1045, 1142, 1227]);
const [lockTimeout, deadlock] = [1205, 1213];

const slowCommitWarning = (commit: string): string =>
  `A snapshot had no lock, so it can lack the changes of ${commit} that took more than ${commitWaitMs} ms at its start. To rule that out, grant RELOAD, allow locks in snapshot.locking.mode, and read its tables again with samsa connect snapshot.`;

/** Other sessions have kept the snapshot from its lock. */
export class SnapshotLockTimeout extends Error {
  override readonly name = "SnapshotLockTimeout";

  static is(error: unknown): boolean {
    return (error as { readonly name?: unknown } | undefined)?.name === "SnapshotLockTimeout";
  }
}

/** Without `tables`, only the position is needed. `isFilePosition`: the reader uses no GTIDs, even if the server has some. */
export async function beginSnapshot(
  context: MysqlConnectorContext,
  database: MysqlDatabase,
  tables: TableLister | undefined,
  isFilePosition = false,
): Promise<SnapshotBinlogPosition> {
  if (database.flavor === "mariadb")
    return tables === undefined ? beginOnMariadb(database) : beginBetweenXaCommits(context, database);
  if (tables === undefined) return { ...(await database.binlogEnd()), isExact: true };
  const locked = mayLock(context) ? await beginWithLock(database, tables) : undefined;
  if (typeof locked === "object") return locked;
  const at = await database.binlogEnd();
  const lacksGtids = at.gtids === "" || isFilePosition;
  if (lacksGtids) {
    if (locked === "busy")
      throw new SnapshotLockTimeout(
        `The snapshot could not acquire its lock within ${lockWaitSeconds} s, because a long query or an open transaction uses its tables. SHOW PROCESSLIST lists the sessions.`,
      );
    if (locked === "denied") throw new ConfigurationRefused(await database.missingLockMessage());
    await context.sleep(commitWaitMs);
  }
  await database.beginSnapshot();
  return { ...at, isExact: false, warning: lacksGtids ? slowCommitWarning("a commit") : undefined };
}

/** A snapshot that has all changes that are read. The binlog has a transaction a moment before snapshots have it. */
export async function beginUpToDateSnapshot(
  { position, context }: MysqlSourceRun,
  database: MysqlDatabase,
  tables: TableLister | undefined,
): Promise<SnapshotBinlogPosition> {
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const at = await beginSnapshot(context, database, tables, position.gtids === "");
    if (!hasGtidsMissingFrom(position.gtids, at.gtids) && !(position.rows > 0 && isSameBinlogPosition(position, at)))
      return at;
    await context.sleep(pollMs);
  }
  throw new Error(
    `The server does not have the transactions up to ${position.gtids}, which the connector has already read.`,
  );
}

/** It has no GTIDs, because those of MySQL can lack a transaction that is visible already. */
export async function readBinlogEnd(database: MysqlDatabase): Promise<SnapshotBinlogPosition> {
  const { file, pos } = await (database.flavor === "mysql" ? database.binlogEnd() : database.snapshotPosition());
  return { file, pos, gtids: "", isExact: true };
}

const mayLock = ({ config }: MysqlConnectorContext): boolean =>
  config["snapshot.locking.mode"].toLowerCase() !== "none";

async function beginOnMariadb(database: MysqlDatabase): Promise<SnapshotBinlogPosition> {
  await database.beginSnapshot();
  const { file, pos } = await database.snapshotPosition();
  const [gtid] = await database.query("SELECT BINLOG_GTID_POS(?, ?) AS gtids", [file, String(pos)]);
  return { file, pos, gtids: String(gtid?.gtids ?? ""), isExact: true };
}

/** MariaDB moves the position behind an XA COMMIT before snapshots have its rows. */
async function beginBetweenXaCommits(
  context: MysqlConnectorContext,
  database: MysqlDatabase,
): Promise<SnapshotBinlogPosition> {
  // A commit is counted at its start, and its transaction is listed as prepared until its end.
  const countCommits = async () => (await database.query("SHOW GLOBAL STATUS LIKE 'Com_xa_commit'"))[0]?.Value;
  const commits = await countCommits();
  const prepared = await database.query("XA RECOVER");
  const first = await beginOnMariadb(database);
  if (prepared.length === 0 && commits === (await countCommits())) return first;
  if (mayLock(context)) {
    // Locks of tables would not stop the commit of a transaction whose session has ended.
    await using locker = await openLocker(database);
    if ((await lock(locker, globalLock)) === "locked") {
      const at = await beginOnMariadb(database);
      await locker.query("UNLOCK TABLES");
      return at;
    }
  }
  const listPrepared = async () => (await database.query("XA RECOVER FORMAT = 'SQL'")).map(({ data }) => String(data));
  const unfinished = new Set(await listPrepared());
  await context.sleep(commitWaitMs);
  const mayBeCommitting = (await listPrepared()).some((id) => unfinished.has(id));
  return {
    ...first,
    isExact: isSameBinlogPosition(first, await beginOnMariadb(database)),
    warning: mayBeCommitting ? slowCommitWarning("an XA COMMIT") : undefined,
  };
}

/** Its end releases the lock. START TRANSACTION would release the locks of its own session too early. */
function openLocker({ address, flavor, clock }: MysqlDatabase): Promise<MysqlDatabase> {
  return MysqlDatabase.open(address, flavor, clock);
}

/**
 * Hosted servers refuse the global lock, and it waits for long queries. The locks of several tables can deadlock with
 * writers, so they come second.
 */
async function beginWithLock(
  database: MysqlDatabase,
  tables: TableLister,
): Promise<SnapshotBinlogPosition | "busy" | "denied"> {
  await using locker = await openLocker(database);
  const listed = await tables();
  const ofTables =
    listed.length === 0 ? [] : [`LOCK TABLES ${listed.map((table) => `${quoteQualifiedName(table)} READ`).join(", ")}`];
  const statements = listed.length === 1 ? [...ofTables, globalLock] : [globalLock, ...ofTables];
  let outcome: "locked" | "busy" | "denied" = listed.length === 0 ? "locked" : "denied";
  for (const statement of statements) {
    if (outcome === "locked") break;
    const result = await lock(locker, statement);
    if (result !== "denied") outcome = result;
  }
  if (outcome !== "locked") return outcome;
  const at = await database.binlogEnd();
  await database.beginSnapshot();
  // This fails if the lock was lost with its connection.
  await locker.query("UNLOCK TABLES");
  // A new table may not be locked.
  if ((await tables()).map(fullTableName).join() !== listed.map(fullTableName).join()) return "busy";
  return { ...at, isExact: true };
}

async function lock(locker: MysqlDatabase, statement: string): Promise<"locked" | "busy" | "denied"> {
  await locker.query(`SET lock_wait_timeout = ${lockWaitSeconds}`);
  try {
    await locker.query(statement);
    return "locked";
  } catch (error) {
    const { errno } = error as { readonly errno?: number };
    if (errno === lockTimeout || errno === deadlock) return "busy";
    if (deniedCodes.has(errno)) return "denied";
    throw error;
  }
}
