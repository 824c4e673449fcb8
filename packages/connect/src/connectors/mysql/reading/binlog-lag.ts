/** Reports how many bytes of the binlog are unread. */
import { binlogFileNumber } from "../position.ts";
import type { MysqlSourceRun } from "./source-run.ts";

const measureIntervalMs = 2000;

export class BinlogLagReporter {
  readonly #reading: MysqlSourceRun;
  #measuredMs = Number.NEGATIVE_INFINITY;

  constructor(reading: MysqlSourceRun) {
    this.#reading = reading;
  }

  /** `isIdle`: the server has sent no transaction, and nothing waits. */
  async report(isIdle: boolean): Promise<void> {
    const { context, database, position } = this.#reading;
    if (isIdle) return context.report({ behindBytes: 0 });
    if (context.clock.monotonicMs() - this.#measuredMs < measureIntervalMs) return;
    this.#measuredMs = context.clock.monotonicMs();
    // A user of MariaDB may lack the privilege.
    const files = await database.query("SHOW BINARY LOGS").catch(() => []);
    const unread = files.filter((file) => binlogFileNumber(String(file.Log_name)) >= binlogFileNumber(position.file));
    const bytes = unread.reduce((sum, file) => sum + Number(file.File_size), -position.pos);
    context.report({ behindBytes: unread.length === 0 ? null : Math.max(0, bytes) });
  }
}
