/**
 * Distinguishes a binlog from the one after RESET MASTER, or from that of a recreated server. Both count their GTIDs
 * and files from 1 again, so an old position can be valid in them. The time at which a file was created differs.
 */

import { createProblem, type RaiseProblem } from "@samsa/health/problems";
import { ConfigurationRefused } from "../../../connector/index.ts";
import { PositionLost } from "../../debezium/lost-position.ts";
import type { MysqlDatabase } from "../database.ts";
import { hasGtidsMissingFrom, serverUuidsOfGtidSet } from "../gtids.ts";
import { type BinlogIdentity, binlogFileNumber, resetOffsetsHint } from "../position.ts";
import type { BinlogStreamOpener } from "./event-groups.ts";

const firstEventPos = 4;

const replacedMessage = (reset: string): string =>
  `The binlog is not the one that was read before: the server was recreated, or ${reset} has deleted it. ${resetOffsetsHint}`;

interface ReadBinlog {
  readonly identity?: BinlogIdentity | undefined;
  readonly gtids: string;
}

/** Returns the identity of the server's binlog. Throws if it has replaced the stored one. */
export async function verifyBinlogIdentity(
  database: MysqlDatabase,
  open: BinlogStreamOpener,
  read: ReadBinlog,
  raise: RaiseProblem,
): Promise<BinlogIdentity> {
  if (database.flavor === "mysql") return verifyOnMysql(database, open, read);
  const stored = read.identity;
  const [status] = await database.query("SHOW STATUS LIKE 'binlog_snapshot_file'");
  const file = String(status?.Value);
  const serverId = Number(await database.variable("server_id"));
  const [state] = await database.query("SHOW STATUS LIKE 'wsrep_cluster_state_uuid'");
  const cluster = /[1-9a-f]/.test(String(state?.Value ?? "")) ? String(state?.Value) : stored?.cluster;
  const current = { serverId, file, createdMs: await createdMsOf(open, file), cluster };
  // A cluster that is bootstrapped from its own data can also get a new UUID, so this is not refused.
  if (stored?.cluster !== undefined && stored.cluster !== cluster)
    raise(
      createProblem(
        "changes-missing",
        "",
        `The Galera cluster ${cluster} has replaced ${stored.cluster}. Unless it has the same transactions, changes are missing.`,
      ),
    );
  // A replica has its own files, and its GTIDs name the server that wrote them.
  if (stored?.serverId !== serverId || !(await isReplaced(open, stored, current))) return current;
  if (await continuesGtids(database, file)) return current;
  throw new PositionLost(replacedMessage("RESET MASTER"));
}

/** MySQL sends its whole binlog to a replica whose GTIDs it does not know. */
async function verifyOnMysql(
  database: MysqlDatabase,
  open: BinlogStreamOpener,
  { identity: stored, gtids }: ReadBinlog,
): Promise<BinlogIdentity> {
  const { file, gtids: executed } = await database.binlogEnd();
  const uuid = await database.variable("server_uuid");
  const serverId = Number(await database.variable("server_id"));
  const current = { serverId, uuid, file, createdMs: await createdMsOf(open, file) };
  const isOtherServer = stored !== undefined && stored.uuid !== uuid;
  if (isOtherServer && gtids === "")
    throw new PositionLost(
      `The server ${uuid} has replaced ${stored.uuid}. Without GTIDs, a position is only valid on its own server. ${resetOffsetsHint}`,
    );
  const writers = serverUuidsOfGtidSet(gtids);
  const isUnrelated = writers.length > 0 && !serverUuidsOfGtidSet(executed).some((each) => writers.includes(each));
  if (isUnrelated || (stored?.uuid === uuid && (await isReplaced(open, stored, current))))
    throw new PositionLost(replacedMessage("RESET BINARY LOGS or RESET MASTER"));
  // A replica can catch up, so this is retried.
  if (hasGtidsMissingFrom(gtids, executed))
    throw new Error(
      `The server has executed the GTIDs ${executed}, but the connector has already read ${gtids}. If the server has lost transactions, the topics differ from its tables. ${resetOffsetsHint}`,
    );
  return current;
}

async function isReplaced(open: BinlogStreamOpener, stored: BinlogIdentity, current: BinlogIdentity): Promise<boolean> {
  if (current.file === stored.file) return current.createdMs !== stored.createdMs;
  if (binlogFileNumber(current.file) < binlogFileNumber(stored.file)) return true;
  try {
    return (await createdMsOf(open, stored.file)) !== stored.createdMs;
  } catch (error) {
    // The file has expired.
    if (ConfigurationRefused.is(error)) return false;
    throw error;
  }
}

/** The nodes of a Galera cluster can share their id, and a restored server can be given its `gtid_binlog_state`. */
async function continuesGtids(database: MysqlDatabase, file: string): Promise<boolean> {
  if ((await database.variable("wsrep_on")) === "ON") return true;
  const first = file.replace(/\d+$/, "000001");
  const [row] = await database.query(`SELECT BINLOG_GTID_POS(?, ${firstEventPos}) AS gtids`, [first]);
  return String(row?.gtids ?? "") !== "";
}

async function createdMsOf(open: BinlogStreamOpener, file: string): Promise<number> {
  const stream = open({ file, pos: firstEventPos, gtids: "" });
  try {
    for (;;) {
      const { event } = await stream.next();
      if (event.type !== "rotate") return event.timestampMs;
    }
  } finally {
    stream.stop();
  }
}
