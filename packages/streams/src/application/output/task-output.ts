/** The records that one task writes, and the resulting positions in its changelogs. */

import type { Topology } from "../../graph/topology.ts";
import type { OutgoingRecord, TopicRecord } from "../../records/topic-record.ts";
import { StepError, withReadableRecord } from "../../runtime/step-error.ts";
import type { StoreToRestore } from "../tasks/store-restorer.ts";
import { ChangelogBuffer } from "./changelog-buffer.ts";
import type { Sending } from "./held-record.ts";
import type { StreamsProducer } from "./output.ts";
import { RefusedStateError } from "./refused-state.ts";
import type { RejectedOutputRecords } from "./rejected-output-records.ts";
import type { TopicLimits } from "./topic-limits.ts";

/** After this many bytes a commit is requested early, because records stay in memory until they are acknowledged. */
const writtenBytesMax = 16 * 1024 * 1024;
/** A step with many results for one record waits for the brokers after this many bytes. */
const unflushedBytesMax = 2 * writtenBytesMax;
/** The approximate memory of a waiting record without its key, value and headers. */
const recordOverheadBytes = 100;

export interface TaskRecordCollectorOptions {
  readonly topology?: Topology;
  readonly refused: RejectedOutputRecords;
  readonly limits?: TopicLimits | undefined;
  /** Like those of changelogs, their records are never skipped. */
  readonly stateTopics?: ReadonlySet<string> | undefined;
  /** Throws if the application must end. */
  readonly handleFailure: (error: StepError) => void;
  readonly requestCommit: () => void;
}

export class TaskRecordCollector {
  onSent: ((topic: string, sent: Sending) => void) | undefined;
  readonly #output: StreamsProducer;
  readonly #stores: readonly StoreToRestore[];
  readonly #changelogs: ReadonlySet<string>;
  /** The last record sent to each changelog since the last commit, by topic. */
  readonly #last = new Map<string, Sending>();
  readonly #options: TaskRecordCollectorOptions;
  readonly #buffer: ChangelogBuffer;
  /** Above 0 while a commit is sure to follow, which sends the buffered changes. */
  #bufferedBytesMax = 0;
  #writtenBytes = 0;
  #unflushedBytes = 0;
  #flushing: Promise<void> | undefined;
  /** It is thrown by the next commit, because a step could catch it, or be skipped for it. */
  #refusedState: StepError | undefined;

  constructor(output: StreamsProducer, stores: readonly StoreToRestore[], options: TaskRecordCollectorOptions) {
    this.#output = output;
    this.#options = options;
    this.#stores = stores;
    this.#changelogs = new Set(stores.map(({ changelog }) => changelog));
    const buffered = stores.filter(needsOnlyLatest);
    this.#buffer = new ChangelogBuffer(
      new Map(buffered.map((store) => [store.changelog, store.definition.groupBytes])),
    );
  }

  get hasBufferedChanges(): boolean {
    return this.#buffer.bytes > 0;
  }

  /** Since the last commit. */
  get hasSentRecords(): boolean {
    return this.#writtenBytes > 0;
  }

  /** Those of all records since the last commit. */
  get uncommittedBytes(): number {
    return this.#writtenBytes + this.#buffer.bytes;
  }

  /** Called with the timestamp of a record that a broker has accepted. */
  noteAccepted(timestamp: number): void {
    const { limits } = this.#options;
    if (limits !== undefined && timestamp > limits.acceptedMs) limits.acceptedMs = timestamp;
  }

  /** Keeps only the latest change of each key in a store, until `sendChanges` or until they exceed `bytesMax`. */
  bufferChanges(bytesMax: number = Number.POSITIVE_INFINITY): void {
    this.#bufferedBytesMax = bytesMax;
  }

  /** Must be called before each commit. Throws if a changelog has refused a change that its store has taken. */
  sendChanges(): void {
    if (this.#refusedState !== undefined) throw this.#refusedState;
    this.#sendBuffered();
  }

  #sendBuffered(): void {
    this.#bufferedBytesMax = 0;
    this.#buffer.drain((record) => void this.#write(record, `the changelog ${record.topic}`, undefined));
  }

  /** Throws StepError if the topic has rejected the record and the application must end. */
  readonly send = (record: OutgoingRecord, step: string, source: TopicRecord | undefined): void => {
    const { refused, limits, handleFailure, requestCommit } = this.#options;
    const refusal = refused.errorOf(record, source) ?? limits?.refusalOf(record, bytesOf(record));
    if (refusal !== undefined) {
      const error = new StepError(step, source, refusal, "", this.#options.topology?.labels.of(step));
      const store = this.#stores.find(({ changelog }) => changelog === record.topic);
      if (source !== undefined && store?.definition.isWriteRefusable) throw error;
      if (store === undefined && !this.#options.stateTopics?.has(record.topic)) handleFailure(error);
      else {
        this.#refusedState ??= withReadableRecord(new RefusedStateError(record.topic, error));
        requestCommit();
      }
      return;
    }
    if (refused.isSeeking) {
      refused.watch(this.#write(record, step, source), record, source);
      // The less is written between two commits, the less has to be repeated.
      requestCommit();
    } else if (this.#bufferedBytesMax === 0 || !this.#buffer.add(record)) void this.#write(record, step, source);
    else if (this.#buffer.bytes > this.#bufferedBytesMax) this.#sendBuffered();
    if (this.uncommittedBytes > writtenBytesMax) requestCommit();
  };

  #write(record: OutgoingRecord, step: string, source: TopicRecord | undefined): Sending {
    const sent = this.#output.send(record, step, source);
    this.onSent?.(record.topic, sent);
    if (this.#changelogs.has(record.topic)) this.#last.set(record.topic, sent);
    const bytes = bytesOf(record);
    this.#writtenBytes += bytes;
    this.#unflushedBytes += bytes + recordOverheadBytes;
    return sent;
  }

  /** Returns undefined if there is memory for more results, and otherwise a promise that resolves when there is. */
  readonly room = (): Promise<void> | undefined => {
    if (this.#unflushedBytes + this.#buffer.bytes <= unflushedBytesMax) return undefined;
    this.#sendBuffered();
    this.#flushing ??= this.#output.flush().then(() => {
      this.#unflushedBytes = 0;
      this.#flushing = undefined;
    });
    return this.#flushing;
  };

  /**
   * Returns, for each store, the changelog offset after the last record written since the previous call. All of these
   * records must have been acknowledged.
   */
  async takePositions(): Promise<Map<string, number>> {
    const positions = new Map<string, number>();
    for (const { name, changelog } of this.#stores) {
      // An earlier position only makes a restore longer.
      const last = await this.#last.get(changelog)?.catch(() => undefined);
      if (last !== undefined) positions.set(name, last.offset + 1);
    }
    this.#last.clear();
    this.#writtenBytes = 0;
    this.#unflushedBytes = 0;
    return positions;
  }
}

/** A versioned store needs its history, and the keys of a changelog without compaction are unique. */
function needsOnlyLatest({ definition: { changelog } }: StoreToRestore): boolean {
  if (changelog === false) return false;
  return changelog.cleanup === "compact" ? changelog.historyMs === undefined : changelog.cleanup === "compact,delete";
}

function bytesOf({ key, value, headers }: OutgoingRecord): number {
  let bytes = (key?.length ?? 0) + (value?.length ?? 0);
  for (const header of headers) bytes += header.value?.length ?? 0;
  return bytes;
}
