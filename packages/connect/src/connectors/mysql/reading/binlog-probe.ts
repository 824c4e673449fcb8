/** Reads the end of the binlog on a connection of its own, because that of the run can be in a snapshot. */
import { MysqlDatabase } from "../database.ts";
import { type BinlogPosition, isAtOrAfterPosition, isSameBinlogPosition } from "../position.ts";

export class BinlogProbe implements AsyncDisposable {
  readonly #server: MysqlDatabase;
  #connection: Promise<MysqlDatabase> | undefined;
  #isClosed = false;

  constructor(server: MysqlDatabase) {
    this.#server = server;
  }

  /** Returns a test of whether a position has all that is committed by now. */
  async probe(): Promise<(position: BinlogPosition) => boolean> {
    if (this.#isClosed) throw new Error("the source has stopped");
    const { address, flavor, clock } = this.#server;
    this.#connection ??= MysqlDatabase.open(address, flavor, clock);
    try {
      const database = await this.#connection;
      const end = await (flavor === "mysql" ? database.binlogEnd() : readMariadbEnd(database));
      return (position) => isAtOrAfterPosition(position, end) || isSameBinlogPosition(position, end);
    } catch (error) {
      await this.#disconnect();
      throw error;
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true;
    return this.#disconnect();
  }

  async #disconnect(): Promise<void> {
    const connection = this.#connection;
    this.#connection = undefined;
    await connection?.then((database) => database[Symbol.asyncDispose]()).catch(() => {});
  }
}

async function readMariadbEnd(database: MysqlDatabase): Promise<BinlogPosition> {
  return { ...(await database.snapshotPosition()), gtids: await database.variable("gtid_binlog_pos") };
}
