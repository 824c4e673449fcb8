/**
 * The tables of a row sink that have a definition. Each gets its definition also while it has no records, and fails alone.
 * Between batches, the partitions also go back to repair late writes.
 *
 * Invariant: a failed partition is paused at the first record of its batch, so it loses no change.
 */
import type { Consumer, TopicPartition } from "@samsa/client";
import { formatTopicPartition } from "@samsa/client/internals";
import { backoffMs, sleep } from "@samsa/env";
import { createProblem, type Problem } from "@samsa/health/problems";
import { messageWithCauses } from "../connect-error.ts";
import { type DefinitionReader, TableRefused } from "../connector/rows/table-definition.ts";
import type { ConsumedBytes, SinkInterceptor } from "./interceptors.ts";
import { type TaskContext, TaskStopped } from "./task-context.ts";

const checkIntervalMs = 500;
const retryPauseMs = { min: 1000, max: 15_000 };

interface Failure {
  readonly problem: Problem;
  readonly retries: number;
  readonly dueMs: number;
  /** Only a written batch ends it. */
  readonly hasRecords: boolean;
}

interface SinkTablesOptions {
  readonly consumer: Pick<Consumer<unknown, unknown>, "assignment" | "pause" | "resume" | "seek" | "commitOffsets">;
  readonly definitions: DefinitionReader;
  readonly interceptor: Pick<SinkInterceptor, "define" | "repairLateWrite">;
}

export class SinkTables {
  readonly #context: TaskContext;
  readonly #options: SinkTablesOptions;
  /** By partition. */
  readonly #failures = new Map<string, Failure>();
  #lastTurn: Promise<unknown> = Promise.resolve();

  constructor(context: TaskContext, options: SinkTablesOptions) {
    this.#context = context;
    this.#options = options;
  }

  /** Resolves when the signal is aborted. Rejects if the whole target fails. */
  async follow(signal: AbortSignal): Promise<void> {
    const { consumer, definitions, interceptor } = this.#options;
    const { clock } = this.#context.kafka.cluster.world;
    const check = async (): Promise<void> => {
      for (const each of consumer.assignment) {
        if (!signal.aborted) await interceptor.repairLateWrite(each, (offset) => this.#rewind(each, offset));
        const failure = this.#failures.get(formatTopicPartition(each));
        if (signal.aborted || (failure !== undefined && clock.monotonicMs() < failure.dueMs)) continue;
        if (failure?.hasRecords) consumer.resume([each]);
        else if (definitions.of(each.topic)?.isRemoved) this.#recover(each);
        else
          await interceptor.define(each.topic).then(
            () => this.#recover(each),
            (error) => this.#fail(each, error, false),
          );
      }
    };
    for (; !signal.aborted; await sleep(clock, checkIntervalMs, { signal })) await this.#inTurn(check);
  }

  /** Returns the result of `write`, or true if only the batch's table has failed. */
  write([first]: readonly ConsumedBytes[], write: () => Promise<boolean>): Promise<boolean> {
    if (first === undefined) return write();
    const { consumer, definitions } = this.#options;
    const { topic, partition, offset } = first;
    return this.#inTurn(async () => {
      try {
        const isWritten = await write();
        this.#recover(first);
        return isWritten;
      } catch (error) {
        if (isOfTable(error) && definitions.of(topic) === undefined) await definitions.caughtUp();
        this.#fail(first, error, true);
        consumer.pause([{ topic, partition }]);
        await consumer.seek({ topic, partition, offset });
        this.#context.progress.worked();
        return true;
      }
    });
  }

  onRevoked(partitions: readonly TopicPartition[]): void {
    for (const each of partitions) this.#recover(each);
  }

  async #rewind({ topic, partition }: TopicPartition, offset: number): Promise<void> {
    await this.#options.consumer.seek({ topic, partition, offset });
    await this.#options.consumer.commitOffsets([{ topic, partition, offset }]);
  }

  /** Throws the error unless it concerns only a table with a definition. */
  #fail(partition: TopicPartition, error: unknown, hasRecords: boolean): void {
    const table = this.#options.definitions.of(partition.topic)?.table;
    if (table === undefined || !isOfTable(error)) throw error;
    const name = formatTopicPartition(partition);
    const retries = (this.#failures.get(name)?.retries ?? -1) + 1;
    const dueMs = this.#context.kafka.cluster.world.clock.monotonicMs() + backoffMs(retryPauseMs, retries);
    // The task's own message advises to skip records.
    const reason = messageWithCauses(error instanceof TaskStopped ? (error.cause ?? error) : error);
    const problem = createProblem(
      "table-failed",
      table,
      `The copy of ${table} waits, and the other tables continue: ${reason}`,
    );
    this.#failures.set(name, { problem, retries, dueMs, hasRecords });
    this.#report();
  }

  #recover({ topic, partition }: TopicPartition): void {
    if (!this.#failures.delete(formatTopicPartition({ topic, partition }))) return;
    this.#options.consumer.resume([{ topic, partition }]);
    this.#report();
  }

  #report(): void {
    this.#context.problems.setCurrent(Array.from(this.#failures.values(), ({ problem }) => problem));
  }

  /** A definition must not change during a batch. */
  #inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
    const turn = this.#lastTurn.then(work);
    this.#lastTurn = turn.catch(() => {});
    return turn;
  }
}

const isOfTable = (error: unknown): boolean => error instanceof TableRefused || error instanceof TaskStopped;
