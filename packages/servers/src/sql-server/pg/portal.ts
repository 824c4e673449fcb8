/** One run of a statement, whose rows a client can fetch in parts. */
import type { StatementChangeListener, StatementRun, StatementRunOptions } from "@samsa/sql";
import type { Row, SqlValue, ValueFormat } from "@samsa/sql/wire-formats";
import type { Channel } from "./channel.ts";
import { receiveCopyData, sendCopyData } from "./copy.ts";
import type { HeldCursorAccount } from "./limits.ts";
import { responseTypes } from "./message-writer.ts";
import { PgError } from "./pg-error.ts";
import { writeWarning } from "./responses.ts";
import type { Statement } from "./statement.ts";

interface CursorDeclaration {
  readonly statement: string;
  readonly isHeld: boolean;
  readonly createdMs: number;
}

export class Portal {
  readonly statement: Statement;
  readonly formatCodes: readonly number[];
  readonly sizeBytes: number;
  /** Set for a cursor. */
  declaration: CursorDeclaration | undefined;
  /** A cursor WITH HOLD ends with its transaction too, unless that commits. */
  lifetime: "transaction" | "until rollback" | "session" = "transaction";
  readonly #values: readonly SqlValue[];
  readonly #formats: readonly ValueFormat[];
  readonly #aborting = new AbortController();
  #state: "ready" | "running" | "done" | "failed" = "ready";
  #run: StatementRun | undefined;
  #batch: readonly Row[] = [];
  #sentOfBatch = 0;

  constructor(statement: Statement, values: readonly SqlValue[], formatCodes: readonly number[], valuesBytes: number) {
    this.statement = statement;
    this.formatCodes = formatCodes;
    // The portal keeps its statement, also after that is closed.
    this.sizeBytes = statement.sizeBytes + valuesBytes;
    this.#values = values;
    this.#formats = statement.columnFormats(formatCodes);
  }

  /** Sends at most `rowsMax` rows. Returns the command tag, or undefined if there may be more. */
  async execute(channel: Channel, rowsMax: number, onChange: StatementChangeListener): Promise<string | undefined> {
    if (this.#state === "done" && this.statement.fields !== undefined) return "SELECT 0";
    if (this.#state !== "ready") throw new PgError("object_not_in_prerequisite_state", "The portal has already run.");
    const { signal } = this.#aborting;
    const isResumed = this.#run !== undefined;
    const onNotice = (message: string): void => {
      writeWarning(channel.output, message);
      channel.flushSoon();
    };
    this.#state = "running";
    try {
      const { prepared } = this.statement;
      const input = prepared.copy?.direction === "in" ? receiveCopyData(prepared.copy, channel, signal) : undefined;
      this.#run ??= prepared.run(this.#values, { signal, onNotice, onChange, input });
      if (prepared.copy?.direction === "out")
        return this.#complete(await sendCopyData(this.#run, prepared.copy, channel, signal), undefined);
      for (let sent = 0; sent < rowsMax;) {
        if (channel.isFull) await channel.drain();
        signal.throwIfAborted();
        if (this.#sentOfBatch === this.#batch.length) {
          channel.flushSoon();
          const next = await this.#run.next();
          if (next.done) return this.#complete(next.value, isResumed ? sent : undefined);
          [this.#batch, this.#sentOfBatch] = [next.value, 0];
        }
        sent += this.#writeRows(channel, rowsMax - sent);
      }
      this.#state = "ready";
      return undefined;
    } catch (error) {
      const reason = signal.aborted ? signal.reason : error;
      this.#release();
      throw reason;
    }
  }

  /** For a cursor WITH HOLD: resolves when the engine has read all rows. */
  async hold(account: HeldCursorAccount, onNotice: StatementRunOptions["onNotice"]): Promise<void> {
    const { signal } = this.#aborting;
    this.#run = this.statement.prepared.hold?.(this.#values, { signal, onNotice }, account);
    if (this.#run === undefined)
      throw new PgError("feature_not_supported", "This cursor cannot be declared WITH HOLD.");
    await this.#run.next();
    signal.throwIfAborted();
  }

  /** For a cursor: returns at most that many rows, and none at the end. It starts the run, also for a count of zero. */
  async take(rowsMax: number, onNotice: StatementRunOptions["onNotice"]): Promise<readonly Row[]> {
    const { signal } = this.#aborting;
    if (this.#state === "failed")
      throw new PgError(
        "object_not_in_prerequisite_state",
        "An earlier FETCH of the cursor has failed. Declare it again.",
      );
    this.#run ??= this.statement.prepared.run(this.#values, { signal, onNotice });
    while (this.#state === "ready" && this.#sentOfBatch === this.#batch.length) {
      const next = await this.#run.next();
      signal.throwIfAborted();
      if (next.done) this.#state = "done";
      else [this.#batch, this.#sentOfBatch] = [next.value, 0];
    }
    const rows = this.#batch.slice(this.#sentOfBatch, this.#sentOfBatch + rowsMax);
    this.#sentOfBatch += rows.length;
    return rows;
  }

  abort(reason: unknown): void {
    this.#aborting.abort(reason);
  }

  /** A running portal is that of the statement that closes it, and ends by itself. */
  close(): void {
    if (this.#state === "ready") this.#release();
  }

  #release(): void {
    this.#state = "failed";
    this.#run?.return("").catch(() => {});
  }

  #complete(tag: string, rowsOfLastPart: number | undefined): string {
    const isQuery = tag.startsWith("SELECT");
    // An aborted query may end early without an error. A write that has ended has taken effect.
    if (isQuery) this.#aborting.signal.throwIfAborted();
    this.#state = "done";
    return isQuery && rowsOfLastPart !== undefined ? `SELECT ${rowsOfLastPart}` : tag;
  }

  /** Returns their number. */
  #writeRows(channel: Channel, rowsMax: number): number {
    const [{ output }, formats, first] = [channel, this.#formats, this.#sentOfBatch];
    const end = Math.min(this.#batch.length, first + rowsMax);
    while (this.#sentOfBatch < end && !channel.isFull) {
      const row = this.#batch[this.#sentOfBatch++] as Row;
      output.begin(responseTypes.dataRow).int16(formats.length);
      for (let index = 0; index < formats.length; index++) {
        const value = row[index] ?? null;
        const format = formats[index] as ValueFormat;
        if (format.isInteger && typeof value === "number") output.digits(value);
        else output.value(value === null ? null : format.encode(value));
      }
      output.end();
    }
    return this.#sentOfBatch - first;
  }
}
