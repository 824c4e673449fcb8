/**
 * Turns the messages of the replication stream into records, with the position behind them.
 *
 * Invariants: changes come once, in the order of their transactions, except that other tables pass a locked one; a batch
 * ends when `pending` is full, and at the last commit of each read; the position never passes a change that is not in a
 * batch before it, or part of a table's snapshot.
 */

import { createProblem, type RaiseProblem } from "@samsa/health/problems";
import type { SourceRecord } from "../../../connector/index.ts";
import { formatTableName } from "../catalog/table-catalog.ts";
import type { ReplicationMessage } from "../connections/replication-stream.ts";
import type { PgoutputChange, PgoutputMessage } from "../pgoutput.ts";
import type { AheadPosition, PartialTransaction, PostgresSourcePosition, SnapshotProgress } from "../position.ts";
import type { ChangeOrigin } from "../records/change-records.ts";
import { truncatedPartitionProblem } from "../table-problems.ts";
import type { EnumLabels } from "./enum-labels.ts";
import type { PendingChangeBuffer, StreamPosition } from "./pending-changes.ts";
import type { TableMappings } from "./table-mappings.ts";

export interface WalChangeReaderOptions {
  readonly shapes: TableMappings;
  readonly pending: PendingChangeBuffer;
  readonly labels: EnumLabels;
  readonly writesTruncates: boolean;
  snapshots(): SnapshotProgress;
  isSurveyDue(): boolean;
  untilVisible(transactionId: number): Promise<unknown>;
  noteTruncate(tableId: number): void;
  readonly raise: RaiseProblem;
}

interface Transaction {
  readonly commitLsn: bigint;
  readonly committedUs: bigint;
  readonly transactionId: number;
  /** The changes so far, also those that are not written. */
  changes: number;
}

export interface ChangeBatch {
  readonly records: readonly SourceRecord[];
  readonly position: PostgresSourcePosition;
  /** When the newest transaction was committed; undefined if there is none. */
  readonly newestChangeMs: number | undefined;
  /** A survey must run before the next batch is taken. */
  readonly needsSurvey?: true;
}

export class WalChangeReader {
  /** Set if the last batch ends between two transactions. The `locked` tables lack changes before it. */
  boundary: { readonly lsn: bigint; readonly locked: readonly string[] } | undefined;
  readonly #options: WalChangeReaderOptions;
  #lsn: bigint;
  #yielded: StreamPosition & Pick<PostgresSourcePosition, "ahead">;
  /** What was written before the start, beyond its position. */
  readonly #resumedAhead: AheadPosition | undefined;
  /** What was written of the next transaction before the start. Undefined once its first new change has come. */
  #resumed: PartialTransaction | undefined;
  #changesAtResumedLsn = 0;
  #transaction: Transaction | undefined;
  #newestChangeMs: number | undefined;

  constructor(position: PostgresSourcePosition, options: WalChangeReaderOptions) {
    this.#lsn = position.lsn;
    this.#yielded = position;
    this.#resumed = position.partial;
    this.#resumedAhead = position.ahead;
    this.#options = options;
  }

  async *read(received: readonly ReplicationMessage[]): AsyncGenerator<ChangeBatch> {
    const { pending, shapes, untilVisible } = this.#options;
    if (!pending.mayHold) yield* this.readHeld();
    const lastCommit = received.findLast(({ message }) => message?.type === "commit")?.message;
    const endsWithCommit = received.findLast(({ message }) => message !== undefined)?.message === lastCommit;
    for (const { message, lsn } of received) {
      if (message === undefined) {
        if (this.#transaction === undefined) this.#passed(lsn);
        continue;
      }
      if (message.type === "begin" && shapes.hasRenamed) await shapes.applyNames(message.commitLsn);
      if (message.type === "relation") {
        if (this.#transaction !== undefined) await untilVisible(this.#transaction.transactionId);
        await shapes.announce(message.relation);
      } else this.#take(message, lsn);
      if (pending.isFull || (message === lastCommit && !endsWithCommit)) yield* this.#batches();
    }
    yield* this.#batches();
  }

  /** Yields the held changes of a locked table, unless they can wait further for its lock. Call it between reads. */
  async *readHeld(): AsyncGenerator<ChangeBatch> {
    const { pending } = this.#options;
    while (pending.held !== undefined) {
      const records = await pending.takeHeld();
      if (records === "locked") return;
      yield this.#batchUpTo(this.#received, records);
    }
  }

  /** The position behind the last batch. */
  get position(): PostgresSourcePosition {
    return { ...this.#yielded, ...this.#options.snapshots() };
  }

  /** The position does not pass a label or a TRUNCATE before a survey has stored it. */
  async *#batches(): AsyncGenerator<ChangeBatch> {
    if (this.#options.isSurveyDue())
      yield { records: [], position: this.position, newestChangeMs: undefined, needsSurvey: true };
    for (let isLast = false; !isLast;) {
      const { records, rest } = await this.#options.pending.take();
      isLast = rest === undefined;
      yield this.#batchUpTo(rest ?? this.#received, records);
    }
    if (!this.#options.pending.mayHold) yield* this.readHeld();
  }

  /** With `records`, all changes before `end` are taken or held. */
  #batchUpTo(end: StreamPosition, records: readonly SourceRecord[]): ChangeBatch {
    const { held } = this.#options.pending;
    const { commitLsn, changes } =
      end.partial && "commitLsn" in end.partial ? end.partial : { commitLsn: end.lsn, changes: 0 };
    const resumed = this.#resumedAhead;
    const ahead =
      resumed !== undefined && isWithin(resumed, commitLsn, changes + 1)
        ? resumed
        : held && { heldTableId: held.shape.tableId, commitLsn, changes };
    this.#yielded = { ...(held?.start ?? end), ...(ahead && { ahead }) };
    const isWhole = this.#isBetweenTransactions(end) && (ahead === undefined || ahead !== resumed);
    this.boundary = isWhole ? { lsn: end.lsn, locked: held ? [formatTableName(held.shape)] : [] } : undefined;
    return { records, position: this.position, newestChangeMs: this.#newestChangeMs };
  }

  /** The stream may pass the offset of the start without sending its transaction again, as after Debezium. */
  #isBetweenTransactions({ lsn, partial }: StreamPosition): boolean {
    if (partial === undefined) return true;
    if (partial !== this.#resumed || this.#transaction !== undefined) return false;
    return "commitLsn" in partial ? partial.commitLsn < lsn : partial.lsn <= lsn;
  }

  /** Whether this change of the transaction, counted from 1, has passed held changes before the start. */
  #wasWrittenAhead(tableId: number, { commitLsn }: Transaction, number: number): boolean {
    const ahead = this.#resumedAhead;
    return ahead !== undefined && ahead.heldTableId !== tableId && isWithin(ahead, commitLsn, number);
  }

  /** The position behind the last message. */
  get #received(): StreamPosition {
    const { commitLsn, changes } = this.#transaction ?? {};
    const isPartial = this.#resumed === undefined && commitLsn !== undefined && changes !== undefined;
    return { lsn: this.#lsn, partial: isPartial ? { commitLsn, changes } : this.#resumed };
  }

  #take(message: Exclude<PgoutputMessage, { type: "relation" }>, lsn: bigint): void {
    switch (message.type) {
      case "begin":
        this.#transaction = { ...message, changes: 0 };
        return;
      case "commit":
        this.#newestChangeMs = this.#transaction && Number(this.#transaction.committedUs / 1000n);
        this.#transaction = undefined;
        if (this.#resumed !== undefined && isBefore(this.#resumed, message.endLsn)) this.#resumed = undefined;
        this.#passed(message.endLsn);
        return;
      case "truncate":
        for (const relationId of message.relationIds) this.#truncate(relationId, lsn);
        return;
      case "other":
        return;
      default:
        this.#change(message, lsn);
    }
  }

  #passed(lsn: bigint): void {
    if (lsn > this.#lsn) this.#lsn = lsn;
  }

  #current(): Transaction {
    if (this.#transaction === undefined) throw new Error("PostgreSQL sent a change outside of a transaction");
    return this.#transaction;
  }

  #origin({ committedUs, transactionId }: Transaction, lsn: bigint): ChangeOrigin {
    const lastCommitLsn = this.#lsn === 0n ? undefined : this.#lsn;
    return { snapshot: "false", committedUs, transactionId, lsn, lastCommitLsn };
  }

  #change(change: PgoutputChange, lsn: bigint): void {
    const transaction = this.#current();
    transaction.changes++;
    const shape = this.#options.shapes.ofRelation(change.relationId, "change");
    const isWritten = this.#isResumed(transaction, lsn);
    if (shape === undefined) return;
    this.#options.labels.noteChange(shape, change, transaction.transactionId);
    if (isWritten || this.#wasWrittenAhead(shape.tableId, transaction, transaction.changes))
      this.#options.pending.skip(shape, change, transaction.transactionId);
    else {
      const partial = { commitLsn: transaction.commitLsn, changes: transaction.changes - 1 };
      this.#options.pending.add(shape, change, this.#origin(transaction, lsn), { lsn: this.#lsn, partial });
    }
  }

  /** Positions do not count it. It is written again unless a later change was written, which does no harm. */
  #truncate(relationId: number, lsn: bigint): void {
    const { shapes, pending, writesTruncates, noteTruncate, raise } = this.#options;
    const transaction = this.#current();
    const shape = shapes.ofRelation(relationId, "truncate");
    const resumed = this.#resumed;
    const isWritten =
      resumed !== undefined &&
      ("commitLsn" in resumed
        ? resumed.commitLsn === transaction.commitLsn && transaction.changes < resumed.changes
        : lsn < resumed.lsn);
    if (shape === undefined) return;
    noteTruncate(shape.tableId);
    if (isWritten || this.#wasWrittenAhead(shape.tableId, transaction, transaction.changes + 1)) return;
    const name = formatTableName(shape);
    if (!writesTruncates)
      raise(
        createProblem(
          "rows-not-deleted",
          name,
          `${name} was truncated, and sinks keep its rows. With skipped.operations=none, a truncate record deletes the rows in sinks.`,
        ),
      );
    else if (shape.tableId !== relationId) raise(truncatedPartitionProblem(name));
    else pending.add(shape, { type: "truncate" }, this.#origin(transaction, lsn));
  }

  /** Whether the change was written before the start. */
  #isResumed(transaction: Transaction, lsn: bigint): boolean {
    const resumed = this.#resumed;
    if (resumed === undefined) return false;
    let isWritten: boolean;
    if ("commitLsn" in resumed) {
      isWritten = transaction.commitLsn === resumed.commitLsn && transaction.changes <= resumed.changes;
    } else if (lsn === resumed.lsn) {
      this.#changesAtResumedLsn++;
      isWritten = this.#changesAtResumedLsn <= resumed.changesAtLsn;
    } else {
      isWritten = lsn < resumed.lsn;
    }
    if (!isWritten) this.#resumed = undefined;
    return isWritten;
  }
}

const isWithin = (ahead: AheadPosition, commitLsn: bigint, number: number): boolean =>
  commitLsn < ahead.commitLsn || (commitLsn === ahead.commitLsn && number <= ahead.changes);

const isBefore = (partial: PartialTransaction, endLsn: bigint): boolean =>
  ("commitLsn" in partial ? partial.commitLsn : partial.lsn) < endLsn;
