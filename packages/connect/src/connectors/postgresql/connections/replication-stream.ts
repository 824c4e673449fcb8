/**
 * Receives the changes of a replication slot, and confirms how far they are stored.
 *
 * Invariants: what was received comes in the order of PostgreSQL; at most `heldMessagesMax` messages or `heldBytesMax`
 * bytes wait for the reader, plus what one socket read brings; PostgreSQL gets a status before `wal_sender_timeout`
 * ends, also while the reader is busy.
 */

import { type Clock, quoteIdentifier, type Timer } from "@samsa/env";
import type { ReservedSql, Sql } from "postgres";
import { TaskFailure } from "../../../problems/task-failure.ts";
import { probeIntervalMs, silenceMsMax, silentConnectionError } from "../../silent-connection.ts";
import { formatLsn } from "../lsn.ts";
import { type PgoutputMessage, postgresEpochUs, readPgoutputMessage } from "../pgoutput.ts";
import type { PostgresAddress } from "./address.ts";
import { openReplicationConnection, type ReplicationConnection } from "./replication-connection.ts";
import { createPool } from "./session.ts";
import { isDecoding } from "./silence-probe.ts";

const heldMessagesMax = 10_000;
const heldBytesMax = 16 * 1024 * 1024;
/** PostgreSQL's `wal_sender_timeout` is a minute by default. */
const statusIntervalMs = 5000;
/** PostgreSQL first sends the rest of the current transaction, which can be large. */
const closeTimeoutSeconds = 1;

const [walData, keepalive, standbyStatus] = [..."wkr"].map((letter) => letter.charCodeAt(0));
const walDataHeaderBytes = 25;

/** Other warnings share the code, such as that of a stopped standby. Unlike the message, the routine is not translated. */
const isMissingPublication = ({ code, routine }: { readonly code?: string; readonly routine?: string }): boolean =>
  code === "55000" && routine === "LoadPublications";

/** The part of Node's `Duplex` that is used. */
interface ByteStream {
  readonly writable: boolean;
  on(event: "data", listener: (bytes: Buffer) => void): unknown;
  on(event: "error", listener: (error: Error) => void): unknown;
  on(event: "close", listener: () => void): unknown;
  write(bytes: Buffer): unknown;
  pause(): unknown;
  resume(): unknown;
  end(): unknown;
}

export interface ReplicationMessage {
  /** Undefined for a keepalive. */
  readonly message: PgoutputMessage | undefined;
  /** Where the message begins in the write-ahead log; for a keepalive, how far PostgreSQL has sent everything. */
  readonly lsn: bigint;
}

export interface ReplicationStreamStart {
  readonly slot: string;
  readonly publication: string;
  /** PostgreSQL begins at the slot's confirmed position if that is later. */
  readonly lsn: bigint;
  /** The timeline that `lsn` was checked against. */
  readonly timelineId: number;
  /** The connection that has created a temporary slot. */
  readonly owner?: ReplicationConnection | undefined;
  /** PostgreSQL 18 skips the changes that are older than the publication. Its warning precedes later messages. */
  onMissingPublication(): void;
}

/** The SQLSTATE for a slot that another connection reads. */
export const objectInUse = "55006";

export class ReplicationStream {
  readonly #sql: Sql;
  readonly #connection: ReservedSql;
  readonly #stream: ByteStream;
  readonly #clock: Clock;
  readonly #isDecoding: () => Promise<boolean>;
  #held: ReplicationMessage[] = [];
  #heldBytes = 0;
  #wake: (() => void) | undefined;
  #failure: Error | undefined;
  #confirmedLsn: bigint;
  /** The end of the last commit, until the next status. PostgreSQL repeats it in keepalives, which the reader is spared. */
  #repeatedLsn: bigint | undefined;
  /** How far PostgreSQL has decoded its log, as last reported. */
  serverLsn: bigint;
  #timer: Timer | undefined;
  /** Counted in intervals of the timer, so that a suspended worker does not blame the server. */
  #silentMs = 0;

  private constructor(
    { sql, connection }: { readonly sql: Sql; readonly connection: ReservedSql },
    stream: ByteStream,
    clock: Clock,
    confirmedLsn: bigint,
    probe: () => Promise<boolean>,
  ) {
    this.#isDecoding = probe;
    this.#sql = sql;
    this.#connection = connection;
    this.#stream = stream;
    this.#clock = clock;
    this.#confirmedLsn = confirmedLsn;
    this.serverLsn = confirmedLsn;
    stream.on("data", (bytes: Buffer) => {
      this.#silentMs = 0;
      // Later messages would move the position past the one that has failed.
      if (this.#failure !== undefined) return;
      try {
        this.#receive(bytes);
      } catch (error) {
        this.#fail(error as Error);
      }
    });
    stream.on("error", (error) => this.#fail(error));
    stream.on("close", () => this.#fail(new Error("PostgreSQL closed the replication connection")));
    this.#statusLater();
  }

  /** Rejects if the slot does not exist or is in use, or after a failover. */
  static async open(
    address: PostgresAddress,
    name: string,
    start: ReplicationStreamStart,
    clock: Clock,
  ): Promise<ReplicationStream> {
    const { sql, connection, timelineId } =
      start.owner ??
      (await openReplicationConnection(address, name, (notice) => {
        if (isMissingPublication(notice)) start.onMissingPublication();
      }));
    try {
      if (timelineId !== start.timelineId) throw new Error("PostgreSQL has changed its timeline during the start");
      const stream = await connection
        .unsafe(
          `START_REPLICATION SLOT ${start.slot} LOGICAL ${formatLsn(start.lsn)} ` +
            `(proto_version '1', publication_names '${quoteIdentifier(start.publication).replaceAll("'", "''")}')`,
        )
        .writable();
      const probe = () => isDecoding(() => createPool(address, name));
      return new ReplicationStream({ sql, connection }, stream as unknown as ByteStream, clock, start.lsn, probe);
    } catch (error) {
      await sql.end({ timeout: 0 });
      const { code, message } = error as NodeJS.ErrnoException;
      throw code === objectInUse ? new TaskFailure("slot-in-use", message) : error;
    }
  }

  /** Resolves with all that has come, at least one message. Rejects when the connection has ended. */
  async next(): Promise<readonly ReplicationMessage[]> {
    while (this.#held.length === 0) {
      if (this.#failure !== undefined) throw this.#failure;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    const held = this.#held;
    this.#held = [];
    this.#heldBytes = 0;
    if (this.#failure === undefined) this.#stream.resume();
    return held;
  }

  /** PostgreSQL may remove the log before this position. */
  confirm(lsn: bigint): void {
    if (lsn <= this.#confirmedLsn) return;
    this.#confirmedLsn = lsn;
    this.#sendStatus();
  }

  /** PostgreSQL responds with a keepalive. */
  requestPosition(): void {
    this.#sendStatus({ isReplyRequested: true });
  }

  async close(): Promise<void> {
    this.#timer?.cancel();
    const timeout = this.#failure === undefined ? closeTimeoutSeconds : 0;
    this.#fail(new Error("the replication stream is closed"));
    // This sends CopyDone. PostgreSQL logs the CopyFail of a destroyed stream as a FATAL error.
    this.#stream.end();
    this.#stream.resume();
    this.#connection.release();
    await this.#sql.end({ timeout });
  }

  #fail(error: Error): void {
    this.#failure ??= error;
    this.#wake?.();
  }

  #receive(bytes: Buffer): void {
    if (bytes[0] === walData) {
      // The library may use the bytes again, so they are decoded at once.
      this.serverLsn = bytes.readBigUInt64BE(9);
      const message = readPgoutputMessage(bytes.subarray(walDataHeaderBytes));
      this.#held.push({ message, lsn: bytes.readBigUInt64BE(1) });
      this.#heldBytes += bytes.length;
      if (message.type === "commit") this.#repeatedLsn = message.endLsn;
    } else if (bytes[0] === keepalive) {
      this.serverLsn = bytes.readBigUInt64BE(1);
      const needsStatus = bytes[17] === 1;
      if (needsStatus) this.#sendStatus();
      if (this.serverLsn === this.#repeatedLsn) return;
      this.#held.push({ message: undefined, lsn: this.serverLsn });
    } else {
      throw new Error(`PostgreSQL sent an unknown replication message: ${bytes.toString("latin1", 0, 1)}`);
    }
    if (this.#held.length >= heldMessagesMax || this.#heldBytes >= heldBytesMax) this.#stream.pause();
    const wake = this.#wake;
    this.#wake = undefined;
    wake?.();
  }

  #statusLater(): void {
    this.#timer = this.#clock.setTimer(statusIntervalMs, () => {
      // The stream may be paused while messages wait for the reader.
      this.#silentMs = this.#held.length > 0 ? 0 : this.#silentMs + statusIntervalMs;
      if (this.#silentMs >= silenceMsMax) this.#fail(silentConnectionError("PostgreSQL"));
      else if (this.#silentMs > probeIntervalMs && this.#silentMs % (2 * statusIntervalMs) === 0) void this.#probe();
      this.#sendStatus({ isReplyRequested: this.#silentMs >= probeIntervalMs });
      this.#statusLater();
    });
  }

  async #probe(): Promise<void> {
    if (await this.#isDecoding().catch(() => false)) this.#silentMs = 0;
  }

  #sendStatus({ isReplyRequested } = { isReplyRequested: false }): void {
    this.#repeatedLsn = undefined;
    if (this.#failure !== undefined || !this.#stream.writable) return;
    const status = Buffer.alloc(34);
    status.writeUInt8(standbyStatus ?? 0, 0);
    for (const at of [1, 9, 17]) status.writeBigUInt64BE(this.#confirmedLsn, at);
    status.writeBigInt64BE(BigInt(this.#clock.nowMs()) * 1000n - postgresEpochUs, 25);
    status.writeUInt8(isReplyRequested ? 1 : 0, 33);
    this.#stream.write(status);
  }
}
