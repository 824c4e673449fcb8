/**
 * Reads the binlog in event groups: a transaction, a part of an XA transaction, or a single statement.
 *
 * Only the end of a group shows which of its rows are committed. A group is held in memory until then, and a larger one
 * is read twice.
 */
import { ConfigurationRefused } from "../../../connector/index.ts";
import { addGtidToSet } from "../gtids.ts";
import { type BinlogPosition, isAtOrAfterPosition, resetOffsetsHint } from "../position.ts";
import type { BinlogEvent, TransactionOrigin } from "./binlog-events.ts";
import type { BinlogEventStream } from "./binlog-stream.ts";

export type BinlogStreamOpener = (from: BinlogPosition) => BinlogEventStream;

export interface BinlogGroupEvent {
  readonly event: BinlogEvent;
  /** Counts from the beginning of the group, which is 0. */
  readonly number: number;
  /** Where the event begins in its file. */
  readonly pos: number;
}

export interface BinlogEventGroup {
  /** Empty for an anonymous transaction of MySQL. */
  readonly gtid: string;
  readonly writer: TransactionOrigin | undefined;
  readonly xid: string | undefined;
  readonly start: BinlogPosition;
  readonly outcome: Outcome;
  /** The ranges of event numbers that were rolled back, in order. */
  readonly undone: readonly (readonly [first: number, last: number])[];
  /** Undefined if they are too large to be held. */
  readonly events: readonly BinlogGroupEvent[] | undefined;
  readonly bytes: number;
}

type Outcome = "commit" | "rollback" | "prepare" | "xaCommit" | "xaRollback";
type Begin = Extract<BinlogEvent, { type: "begin" }>;

export class BinlogEventGroupReader {
  readonly #open: BinlogStreamOpener;
  readonly #heldBytesMax: number;
  #stream: BinlogEventStream | undefined;
  #position: BinlogPosition;

  constructor(open: BinlogStreamOpener, from: BinlogPosition, heldBytesMax: number) {
    this.#open = open;
    this.#position = from;
    this.#heldBytesMax = heldBytesMax;
  }

  /** Behind the last whole group. */
  get position(): BinlogPosition {
    return this.#position;
  }

  get hasWaiting(): boolean {
    this.#stream ??= this.#open(this.#position);
    return this.#stream.hasWaiting;
  }

  /** Returns undefined after an event between groups. */
  async next(): Promise<BinlogEventGroup | undefined> {
    const begin = await this.#nextBegin();
    return begin && this.#scan(begin);
  }

  /** Reads the events of a group again. Afterwards the position is behind that group. */
  async *reread({ gtid, start }: BinlogEventGroup): AsyncGenerator<BinlogGroupEvent, void, undefined> {
    const end = this.#position;
    // The server finds a position in a file at once, but has to search for a GTID.
    this.seek({ ...start, gtids: "" });
    for await (const { groupEvent } of this.#events(await this.#beginOf(gtid, end))) yield groupEvent;
    this.#position = { ...this.#position, gtids: addGtidToSet(start.gtids, gtid) };
  }

  /** Reads the group with this GTID, which is the first one at `start` unless the server has changed. */
  async find(gtid: string, start: BinlogPosition, end: BinlogPosition): Promise<BinlogEventGroup> {
    this.seek(start);
    return this.#scan(await this.#beginOf(gtid, end));
  }

  seek(position: BinlogPosition): void {
    this.stop();
    this.#position = position;
  }

  /** The next read opens another stream. */
  stop(): void {
    this.#stream?.stop();
    this.#stream = undefined;
  }

  async #beginOf(gtid: string, end: BinlogPosition): Promise<Begin> {
    do {
      const begin = await this.#nextBegin();
      if (begin?.gtid === gtid) return begin;
      if (begin !== undefined) await this.#scan(begin);
    } while (!isAtOrAfterPosition(this.#position, end));
    throw new Error(`The transaction ${gtid} is no longer at its position in the binlog.`);
  }

  async #nextBegin(): Promise<Begin | undefined> {
    const { event } = await this.#nextEvent();
    if (event.type === "begin") return event;
    if (event.type === "rotate") this.#position = { ...this.#position, file: event.file, pos: event.pos };
    else if (!isHarmless(event)) throw unknownBinlogEventError(event, this.#position);
    else if (event.end > this.#position.pos) this.#position = { ...this.#position, pos: event.end };
    return undefined;
  }

  async #scan(begin: Begin): Promise<BinlogEventGroup> {
    const start = this.#position;
    const savepoints = new Map<string, number>();
    const undone: [number, number][] = [];
    const undo = (first: number, last: number): void => {
      while ((undone.at(-1)?.[0] ?? -1) >= first) undone.pop();
      undone.push([first, last]);
    };
    let events: BinlogGroupEvent[] | undefined = [];
    let bytes = 0;
    let outcome: Outcome = "commit";
    for await (const { groupEvent, size } of this.#events(begin)) {
      const { event, number } = groupEvent;
      bytes += size;
      if (bytes > this.#heldBytesMax) events = undefined;
      events?.push(groupEvent);
      const statement = event.type === "statement" ? event.statement : undefined;
      if (statement?.type === "savepoint") savepoints.set(foldSavepointName(statement.name), number);
      if (statement?.type === "rollbackTo") {
        const first = savepoints.get(foldSavepointName(statement.name));
        if (first === undefined)
          throw new ConfigurationRefused(
            `The transaction ${begin.gtid} rolls back to the unknown savepoint ${statement.name}. ${resetOffsetsHint}`,
          );
        undo(first, number);
      }
      if (statement?.type === "rollback") undo(0, number);
      outcome = outcomeOf(event) ?? outcome;
    }
    return { gtid: begin.gtid, writer: begin.writer, xid: begin.xid, start, outcome, undone, events, bytes };
  }

  /** Moves the position behind the group at its end. */
  async *#events(begin: Begin): AsyncGenerator<{ groupEvent: BinlogGroupEvent; size: number }, void, undefined> {
    let pos = begin.end || this.#position.pos;
    for (let number = 1; ; number++) {
      const { event, bytes } = await this.#nextEvent();
      if (event.type === "begin" || event.type === "rotate")
        throw new ConfigurationRefused(`The transaction ${begin.gtid} has no end in the binlog. ${resetOffsetsHint}`);
      yield { groupEvent: { event, number, pos }, size: bytes };
      pos = event.end || pos;
      if (outcomeOf(event) !== undefined || (begin.isStandalone && event.type !== "harmless")) break;
    }
    this.#position = { ...this.#position, pos, gtids: addGtidToSet(this.#position.gtids, begin.gtid) };
  }

  #nextEvent(): ReturnType<BinlogEventStream["next"]> {
    this.#stream ??= this.#open(this.#position);
    return this.#stream.next();
  }
}

/** The server compares the names of savepoints without case and accents. */
const foldSavepointName = (name: string): string => name.normalize("NFD").replaceAll(/\p{M}/gu, "").toLowerCase();

const isHarmless = (event: BinlogEvent): boolean =>
  (event.type === "statement" ? event.statement : event).type === "harmless";

function outcomeOf(event: BinlogEvent): Outcome | undefined {
  const { type } = event.type === "statement" ? event.statement : event;
  const isEnd = type === "commit" || type === "rollback" || type === "prepare";
  return isEnd || type === "xaCommit" || type === "xaRollback" ? type : undefined;
}

const incident = 26;

export function unknownBinlogEventError(
  event: BinlogEvent,
  { file, pos }: Omit<BinlogPosition, "gtids">,
): ConfigurationRefused {
  const code = event.type === "unknown" ? event.code : event.type;
  const what =
    code === incident ? "an incident: the server has not logged some changes" : `an unexpected event (${code})`;
  return new ConfigurationRefused(`At position ${pos} of ${file}, the binlog has ${what}. ${resetOffsetsHint}`);
}
