/**
 * The records of a topic as rows of one long list. It loads records near the visible ones, jumps to distant ones, and
 * appends new ones while the user follows the end.
 *
 * The row of a distant record is an estimate, because compaction leaves gaps, and because a topic may have more records
 * than a page can have rows. It is corrected at the start and the end of the log, where the user does not notice.
 */
import type { RecordPage } from "../../../../../server/operations/records/read-records.ts";
import type { PartitionPosition, RecordDto } from "../../../../../server/records/to-record-dto.ts";
import {
  addNewerRecords,
  addOlderRecords,
  emptyRecordWindow,
  type LoadedRecordWindow,
  withoutDeletedRecords,
} from "./record-window.ts";
import { countOffsetsInRanges, countRowsBeforePositions, type PartitionOffsetRanges } from "./rows.ts";

export type LogPosition =
  | "start"
  | "end"
  | { readonly time: number }
  | { readonly offset: number }
  | { readonly partition: number; readonly offset: number };

/** The requests that the list sends. */
export interface RecordListApi {
  read(from: readonly PartitionPosition[], direction: "newer" | "older", limit: number): Promise<RecordPage>;
  find(
    partitions: readonly number[],
    at: Exclude<LogPosition, { readonly partition: number }>,
  ): Promise<readonly PartitionPosition[]>;
}

export interface RecordListRows {
  readonly records: readonly RecordDto[];
  /** The row of the first record. */
  readonly first: number;
  /** The number of all rows, including those that are not loaded. */
  readonly total: number;
  /** How many rows the loaded records have moved in total. The list scrolls by the same distance. */
  readonly moved: number;
  /** The row to scroll to. It is a new object after each jump. */
  readonly target: { readonly row: number };
  readonly isAtStart: boolean;
  readonly isAtEnd: boolean;
  /** Whether the end is near enough to follow it. In a busy log, some records always follow the loaded ones. */
  readonly isNearEnd: boolean;
  /** Whether a jump is in progress. */
  readonly isJumping: boolean;
  /** The number of records after the loaded ones. */
  readonly waiting: number;
  readonly error: Error | undefined;
}

const pageRecords = 200;
/** If the list is further behind than this, it jumps to the end. */
const followedMax = 1000;

export class RecordListModel {
  readonly #requests: RecordListApi;
  readonly #listeners = new Set<() => void>();
  #bounds: PartitionOffsetRanges = new Map();
  #window: LoadedRecordWindow = emptyRecordWindow([]);
  /** The row of record number 0. */
  #shift = 0;
  #moved = 0;
  #target = { row: 0 };
  #jumps = 0;
  #isJumping = true;
  #isAtBottom = true;
  #failure: { readonly error: Error; readonly jump: number; readonly retry: () => Promise<void> } | undefined;
  /** The ends at which records are being loaded. */
  #loading = new Set<"older" | "newer">();
  #rows: RecordListRows;

  constructor(requests: RecordListApi) {
    this.#requests = requests;
    this.#rows = this.#view();
  }

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  };

  readonly rows = (): RecordListRows => this.#rows;

  /** Updates the start and the end of the shown partitions. */
  grow(bounds: PartitionOffsetRanges): void {
    this.#bounds = bounds;
    const remaining = withoutDeletedRecords(this.#window, bounds);
    if (remaining !== this.#window) {
      this.#window = remaining;
      this.#putRight();
    }
    this.#changed();
  }

  /** Shows the records at that position. */
  async jump(to: LogPosition): Promise<void> {
    await this.#jumpBy(async () => ({ positions: await this.#positionsOf(to), isEnd: to === "end" }));
  }

  /** Shows the records for a row that is not loaded. `positions` returns the positions after `count` records. */
  async jumpToRow(row: number, positions: (count: number) => Promise<readonly PartitionPosition[]>): Promise<void> {
    const count = (row / Math.max(1, countRowsBeforePositions(this.#bounds))) * countOffsetsInRanges(this.#bounds);
    await this.#jumpBy(async () => ({ positions: await positions(count), row }));
  }

  async #jumpBy(
    find: () => Promise<{ positions: readonly PartitionPosition[]; row?: number; isEnd?: boolean }>,
  ): Promise<void> {
    const jump = ++this.#jumps;
    this.#isJumping = true;
    this.#loading.clear();
    this.#changed();
    try {
      const { positions, row, isEnd } = await find();
      const older = await this.#requests.read(positions, "older", pageRecords);
      const newer = await this.#requests.read(positions, "newer", pageRecords);
      if (jump !== this.#jumps) return;
      this.#window = addNewerRecords(addOlderRecords(emptyRecordWindow(positions), older), newer);
      this.#failure = undefined;
      this.#isAtBottom = isEnd === true;
      this.#shift = row ?? countRowsBeforePositions(this.#bounds, positions);
      this.#putRight();
      // More records may have arrived since the end of the log was requested.
      const { serial, records } = this.#window;
      if (row === undefined) this.#target = { row: this.#shift + (isEnd ? serial + records.length : 0) };
    } catch (error) {
      if (jump !== this.#jumps) return;
      this.#failure = { error: errorOf(error), jump, retry: () => this.#jumpBy(find) };
    }
    // Until a jump succeeds, the loaded records are those of another position, and none is added to them.
    this.#isJumping = this.#failure !== undefined;
    this.#changed();
  }

  async #positionsOf(to: LogPosition): Promise<readonly PartitionPosition[]> {
    const partitions = [...this.#bounds.keys()];
    if (typeof to === "string" || !("partition" in to)) return this.#requests.find(partitions, to);
    const { partition, offset } = to;
    const { records } = await this.#requests.read([{ partition, offset }], "newer", 1);
    const [record] = records;
    const around = await this.#requests.find(partitions, record === undefined ? "end" : { time: record.timestamp });
    return around.map((position) => (position.partition === partition ? { partition, offset } : position));
  }

  /** Loads more records at one end, unless that is in progress or there are none. */
  async load(direction: "older" | "newer", limit = pageRecords): Promise<void> {
    const isAtEnd = direction === "older" ? this.#window.isAtStart : this.#window.isAtEnd && this.#waiting === 0;
    if (isAtEnd || this.#isJumping || this.#loading.has(direction)) return;
    this.#loading.add(direction);
    const jump = this.#jumps;
    try {
      const page = await this.#requests.read(this.#window[direction], direction, limit);
      if (jump !== this.#jumps) return;
      this.#window = direction === "older" ? addOlderRecords(this.#window, page) : addNewerRecords(this.#window, page);
      this.#putRight();
      this.#failure = undefined;
    } catch (error) {
      if (jump !== this.#jumps) return;
      this.#failure = { error: errorOf(error), jump, retry: () => this.load(direction, limit) };
    }
    this.#loading.delete(direction);
    this.#changed();
  }

  /** Repeats the jump or the loading that has failed, unless another jump has begun since. */
  async retry(): Promise<void> {
    if (this.#failure?.jump === this.#jumps) await this.#failure.retry();
  }

  setAtBottom(isAtBottom: boolean): void {
    this.#isAtBottom = isAtBottom;
  }

  /** Loads new records if the end of the list is visible. React's state can still be that from before a jump. */
  async follow(): Promise<void> {
    if (this.#isJumping || !this.#isAtBottom || this.#waiting === 0) return;
    if (this.#waiting > followedMax) await this.jump("end");
    else await this.load("newer", Math.max(pageRecords, this.#waiting));
  }

  get #waiting(): number {
    return this.#window.newer.reduce((sum, { partition, offset }) => {
      return sum + Math.max(0, (this.#bounds.get(partition)?.end ?? 0) - offset);
    }, 0);
  }

  /**
   * Corrects the rows of the loaded records when the start or the end of the log is loaded, or when there are too few
   * rows.
   */
  #putRight(): void {
    const { serial, isAtStart, older } = this.#window;
    const first = serial + this.#shift;
    const right = isAtStart ? 0 : first < 1 ? Math.max(1, countRowsBeforePositions(this.#bounds, older)) : first;
    this.#shift += right - first;
    this.#moved += right - first;
  }

  #view(): RecordListRows {
    const { records, serial, isAtStart, isAtEnd, newer } = this.#window;
    const first = serial + this.#shift;
    const waiting = this.#waiting;
    const isNearEnd = isAtEnd || (waiting <= followedMax && !this.#isJumping);
    const left = countRowsBeforePositions(this.#bounds) - countRowsBeforePositions(this.#bounds, newer);
    return {
      records,
      first,
      total: first + records.length + (isNearEnd ? 0 : Math.max(1, left)),
      moved: this.#moved,
      target: this.#target,
      isAtStart,
      isAtEnd,
      isNearEnd,
      isJumping: this.#isJumping,
      waiting,
      error: this.#failure?.error,
    };
  }

  #changed(): void {
    this.#rows = this.#view();
    for (const listener of this.#listeners) listener();
  }
}

function errorOf(error: unknown): Error {
  return Error.isError(error) ? error : new Error(String(error));
}
