/**
 * Lets a source continue when Kafka or a converter refuses a row of a table with a definition. Snapshots bring it later.
 *
 * Invariant: the problem is stored before the position passes the row, and only a snapshot without a refusal ends it.
 */
import { sleep } from "@samsa/env";
import { createProblem, type ProblemCode } from "@samsa/health/problems";
import { isPlainObject } from "@samsa/values";
import { keepsHistory } from "../configuration/copy-profile.ts";
import { messageWithCauses } from "../connect-error.ts";
import type { SourceBatch, SourcePartition } from "../connector/index.ts";
import type { TableDefinition } from "../connector/rows/table-definition.ts";
import { noteKeys } from "../storage/notes.ts";
import type { SourceOffsetStore } from "../storage/offsets.ts";
import type { TaskContext } from "../tasks/task-context.ts";
import type { ConnectRecord } from "../transforms/index.ts";

const checkIntervalMs = 1000;
/** Each attempt writes the whole table to its topic. */
const retryPauseMs = { first: 15_000, factor: 4, max: 86_400_000 };

export class RefusedRows {
  readonly #context: TaskContext;
  readonly #offsets: SourceOffsetStore;
  /** The tables that can get a snapshot, by topic. */
  readonly #tables = new Map<string, string>();
  readonly #retries = new Map<string, { readonly pauseMs: number; readonly dueMs: number }>();

  constructor(context: TaskContext, offsets: SourceOffsetStore) {
    this.#context = context;
    this.#offsets = offsets;
  }

  define({ topic, table, columns, isRemoved }: TableDefinition): void {
    if (columns.length > 0 && !isRemoved) this.#tables.set(topic, table);
    else this.#tables.delete(topic);
  }

  /** Returns false if the task must fail instead. */
  postpone({ topic, value: { value } }: ConnectRecord, cause: unknown): boolean {
    const { problems, configuration } = this.#context;
    const table = this.#tables.get(topic);
    if (table === undefined) return false;
    problems.raise(
      createProblem(
        "rows-refused",
        table,
        `Copies lack changes of ${table}, and the other tables continue: ${messageWithCauses(cause)}`,
      ),
    );
    const isDeletion =
      !isPlainObject(value) ||
      value.op === "t" ||
      (value.op === "d" && configuration.own["tombstones.on.delete"] === false);
    if (isDeletion) problems.raise(createProblem("rows-not-deleted", table, `A deletion in ${table} was refused.`));
    if (!this.#retries.has(table)) this.#schedule(table, retryPauseMs.first);
    return true;
  }

  /** Resolves when the signal is aborted. `commit` gets the requests for snapshots. */
  async retry(signal: AbortSignal, commit: (request: SourceBatch) => void): Promise<void> {
    const { clock } = this.#context.kafka.cluster.world;
    for (; !signal.aborted; await sleep(clock, checkIntervalMs, { signal, background: true }))
      for (const table of this.#tables.values()) {
        const { dueMs = -Infinity, pauseMs = retryPauseMs.first } = this.#retries.get(table) ?? {};
        if (clock.monotonicMs() < dueMs) continue;
        this.#retries.delete(table);
        if (!this.#has("rows-refused", table)) continue;
        this.#schedule(table, Math.min(pauseMs * retryPauseMs.factor, retryPauseMs.max));
        const truncates = this.#has("rows-not-deleted", table) && !keepsHistory(this.#context.configuration.written);
        commit(this.snapshotRequest(table, truncates));
      }
  }

  /** It replaces a pending request of a user, so it keeps that one's truncation. */
  snapshotRequest(table: string, truncates = false): SourceBatch {
    const partition = noteKeys.snapshotRequest(table);
    const [last, completed] = [this.#note(partition), this.#note(noteKeys.snapshotCompletion(table))];
    const truncate = truncates || (last?.truncate === true && last.id !== completed?.id);
    const id = Buffer.from(this.#context.kafka.cluster.world.random.bytes(8)).toString("hex");
    return { records: [], partition, offset: { id, truncate } };
  }

  #schedule(table: string, pauseMs: number): void {
    this.#retries.set(table, { pauseMs, dueMs: this.#context.kafka.cluster.world.clock.monotonicMs() + pauseMs });
  }

  /** An acknowledged problem has no details. */
  #has(code: ProblemCode, table: string): boolean {
    const { task, configuration } = this.#context;
    return (this.#note(noteKeys.problem(task, code, configuration.hide(table)))?.details ?? "[]") !== "[]";
  }

  #note(partition: SourcePartition) {
    return this.#offsets.get(this.#context.connectorName, partition);
  }
}
