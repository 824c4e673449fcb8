/**
 * The transactions of the binlog in the order of their commits.
 *
 * The rows of an XA transaction are logged at XA PREPARE, and other transactions can follow before its XA COMMIT. The
 * position lists the prepared ones, so that their rows are found after a restart.
 */
import { ConfigurationRefused } from "../../../connector/index.ts";
import {
  type BinlogPosition,
  isAtOrAfterPosition,
  type MysqlSourcePosition,
  type PreparedXaTransaction,
  resetOffsetsHint,
} from "../position.ts";
import type { TransactionOrigin } from "./binlog-events.ts";
import {
  type BinlogEventGroup,
  BinlogEventGroupReader,
  type BinlogGroupEvent,
  type BinlogStreamOpener,
} from "./event-groups.ts";

export interface TransactionEvent extends BinlogGroupEvent {
  readonly gtid: string;
  readonly writer: TransactionOrigin | undefined;
  readonly file: string;
  /** The event belongs to an XA PREPARE, earlier in the binlog than the position. */
  readonly isPrepared: boolean;
  /** The event was rolled back. */
  readonly isUndone: boolean;
}

export interface CommittedTransaction {
  /** Empty for an anonymous transaction of MySQL. That of an XA transaction is the GTID of its commit. */
  readonly gtid: string;
  readonly events: AsyncIterable<TransactionEvent>;
}

/** Limits the size of an offset. */
const preparedMax = 1000;
const firstEventPos = 4;

export class CommittedTransactionReader {
  readonly #groups: BinlogEventGroupReader;
  readonly #heldBytesMax: number;
  readonly #isTakenOver: boolean;
  #prepared: readonly PreparedXaTransaction[];
  /** The prepared transactions that fit into memory together, by their ids. */
  readonly #held = new Map<string, BinlogEventGroup>();

  /** `heldBytesMax`: the limit for the current transaction, and for all prepared ones. */
  constructor(
    open: BinlogStreamOpener,
    { file, pos, gtids, prepared, isTakenOver }: MysqlSourcePosition,
    heldBytesMax: number,
  ) {
    this.#groups = new BinlogEventGroupReader(open, { file, pos, gtids }, heldBytesMax);
    this.#heldBytesMax = heldBytesMax;
    this.#prepared = prepared;
    this.#isTakenOver = isTakenOver;
  }

  /** Behind the last transaction, once all its events are read. */
  get position(): BinlogPosition & Pick<MysqlSourcePosition, "prepared"> {
    return { ...this.#groups.position, prepared: this.#prepared };
  }

  get hasWaiting(): boolean {
    return this.#groups.hasWaiting;
  }

  /** Returns the next transaction, or undefined after an event between transactions. */
  async next(): Promise<CommittedTransaction | undefined> {
    const group = await this.#groups.next();
    return group && { gtid: group.gtid, events: this.#committed(group) };
  }

  /** Closes the connection until the next read. */
  stop(): void {
    this.#groups.stop();
  }

  async *#committed(group: BinlogEventGroup): AsyncGenerator<TransactionEvent, void, undefined> {
    const { outcome, xid = "" } = group;
    if (outcome === "prepare") this.#hold(xid, group);
    else if (outcome === "commit" || outcome === "rollback") yield* this.#eventsOf(group);
    else {
      if (outcome === "xaCommit") yield* this.#preparedEvents(xid, group.start);
      this.#held.delete(xid);
      this.#prepared = this.#prepared.filter((each) => each.xid !== xid);
    }
  }

  #hold(xid: string, group: BinlogEventGroup): void {
    const others = this.#prepared.filter((each) => each.xid !== xid);
    if (others.length === preparedMax)
      throw new ConfigurationRefused(
        `More than ${preparedMax} XA transactions are prepared at once. ${resetOffsetsHint}`,
      );
    this.#prepared = [...others, { xid, gtid: group.gtid, ...group.start }];
    this.#held.delete(xid);
    const heldBytes = [...this.#held.values()].reduce((sum, { bytes }) => sum + bytes, group.bytes);
    if (heldBytes <= this.#heldBytesMax) this.#held.set(xid, group);
  }

  async *#preparedEvents(xid: string, commit: BinlogPosition): AsyncGenerator<TransactionEvent, void, undefined> {
    const held = this.#held.get(xid);
    if (held !== undefined) return yield* this.#eventsOf(held);
    const known = this.#prepared.find((each) => each.xid === xid);
    if (known === undefined && this.#isTakenOver) return;
    const end = this.#groups.position;
    const { gtid, file, pos, gtids } = known ?? (await this.#search(xid, commit));
    const group = await this.#groups.find(gtid, { file, pos, gtids }, end);
    yield* this.#eventsOf(group);
    this.#groups.seek(end);
  }

  /** Finds a transaction that was prepared before the snapshot, which does not have its rows. */
  async #search(xid: string, commit: BinlogPosition): Promise<PreparedXaTransaction> {
    for (let end = commit, file: string | undefined = commit.file; file !== undefined; file = fileBefore(file)) {
      const start = { file, pos: firstEventPos, gtids: "" };
      let last: BinlogEventGroup | undefined;
      this.#groups.seek(start);
      while (!isAtOrAfterPosition(this.#groups.position, end)) {
        const group = await this.#groups.next();
        if (group?.xid === xid) last = group;
      }
      if (last?.outcome === "prepare") return { xid, gtid: last.gtid, ...last.start, gtids: "" };
      if (last !== undefined) break;
      end = start;
    }
    throw new ConfigurationRefused(
      `The binlog commits the XA transaction ${xid}, but lacks its rows. ${resetOffsetsHint}`,
    );
  }

  async *#eventsOf(group: BinlogEventGroup): AsyncGenerator<TransactionEvent, void, undefined> {
    const { gtid, writer, start, undone } = group;
    const isPrepared = group.outcome === "prepare";
    let range = 0;
    for await (const each of group.events ?? this.#groups.reread(group)) {
      while ((undone[range]?.[1] ?? each.number) < each.number) range++;
      const isUndone = (undone[range]?.[0] ?? Number.POSITIVE_INFINITY) <= each.number;
      yield {
        event: each.event,
        number: each.number,
        pos: each.pos,
        gtid,
        writer,
        file: start.file,
        isPrepared,
        isUndone,
      };
    }
  }
}

function fileBefore(file: string): string | undefined {
  const [, name, digits = ""] = /^(.*\.)(\d+)$/.exec(file) ?? [];
  return Number(digits) > 1 ? name + String(Number(digits) - 1).padStart(6, "0") : undefined;
}
