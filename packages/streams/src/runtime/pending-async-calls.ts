/**
 * The running asynchronous work of a task's steps, and results that were not processed yet.
 *
 * Invariant: the result of ended work is processed only when the task takes it, so the task's steps never run
 * concurrently.
 */
import type { TopicRecord } from "../records/topic-record.ts";

export interface CompletedAsyncCall {
  readonly step: string;
  /** The record that started the work; undefined if a timer did. */
  readonly record: TopicRecord | undefined;
  /** Forwards the result, or throws the error of the work. */
  readonly resume: () => void;
}

export class PendingAsyncCalls {
  /** The number of running and ended works that were not taken. */
  #count = 0;
  readonly #detached = new Map<string, number>();
  readonly #ended: CompletedAsyncCall[] = [];
  #nextEnd: PromiseWithResolvers<void> | undefined;

  get count(): number {
    return this.#count;
  }

  get isEmpty(): boolean {
    return this.#count === 0;
  }

  /** Whether there is ended work to take. */
  get hasEnded(): boolean {
    return this.#ended.length > 0;
  }

  /** Whether the step has work that belongs to no record. */
  hasDetached(step: string): boolean {
    return (this.#detached.get(step) ?? 0) > 0;
  }

  get detachedCount(): number {
    let count = 0;
    for (const ofStep of this.#detached.values()) count += ofStep;
    return count;
  }

  begin(step: string, record: TopicRecord | undefined): void {
    if (record === undefined) this.#detached.set(step, (this.#detached.get(step) ?? 0) + 1);
    this.#count++;
  }

  end(work: CompletedAsyncCall): void {
    this.#ended.push(work);
    this.#notify();
  }

  /** Returns the work that has ended first; undefined if there is none. */
  take(): CompletedAsyncCall | undefined {
    const work = this.#ended.shift();
    if (work === undefined) return undefined;
    this.#count--;
    if (work.record === undefined) this.#detached.set(work.step, (this.#detached.get(work.step) ?? 1) - 1);
    return work;
  }

  /** Resolves when there is ended work to take, or when everything was dropped. */
  ended(): Promise<void> {
    if (this.#ended.length > 0) return Promise.resolve();
    this.#nextEnd ??= Promise.withResolvers();
    return this.#nextEnd.promise;
  }

  drop(): void {
    this.#count = 0;
    this.#detached.clear();
    this.#ended.length = 0;
    this.#notify();
  }

  #notify(): void {
    this.#nextEnd?.resolve();
    this.#nextEnd = undefined;
  }
}
