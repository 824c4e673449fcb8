/** Publishes a task's records on the tracing channel `samsa:process`, each until its last asynchronous step has ended. */
import type { ProcessTraceEvent } from "@samsa/client";
import { processTracingChannel } from "@samsa/client/internals";
import type { TopicRecord } from "../records/topic-record.ts";

/** Runs the work in the context of a trace. */
export type TraceScope = (work: () => void) => void;

/** They outlast the traces, because a result can be sent after its record is done. */
const scopes = new WeakMap<TopicRecord, TraceScope>();

export function traceScopeOf(record: TopicRecord): TraceScope | undefined {
  return processTracingChannel.hasSubscribers ? scopes.get(record) : undefined;
}

export class RecordProcessingTracer {
  readonly #applicationId: string;
  /** Empty unless the channel has subscribers. */
  readonly #open = new Map<TopicRecord, { readonly event: ProcessTraceEvent; holds: number }>();

  constructor(applicationId: string) {
    this.#applicationId = applicationId;
  }

  /** Returns false if the record is not traced. Otherwise it is held once. */
  start(record: TopicRecord): boolean {
    if (!processTracingChannel.hasSubscribers) return false;
    const { topic, partition, offset, headers } = record;
    const event = processTracingChannel.start({ topic, partition, offset, headers, group: this.#applicationId });
    this.#open.set(record, { event, holds: 1 });
    if (event.run !== undefined) scopes.set(record, event.run);
    return true;
  }

  hold(record: TopicRecord): void {
    const trace = this.#open.get(record);
    if (trace !== undefined) trace.holds++;
  }

  /** Runs the work in the context of the record's trace. */
  run(record: TopicRecord | undefined, work: () => void): void {
    const run = record === undefined ? undefined : this.#open.get(record)?.event.run;
    if (run === undefined) work();
    else run(work);
  }

  /** Like `run`, and releases one hold. The trace ends with the last one, or if the work throws. */
  runAndRelease(record: TopicRecord | undefined, work: () => void): void {
    const trace = record === undefined ? undefined : this.#open.get(record);
    if (record === undefined || trace === undefined) {
      work();
      return;
    }
    try {
      this.run(record, work);
    } catch (error) {
      this.#open.delete(record);
      processTracingChannel.fail(trace.event, error);
      throw error;
    }
    if (--trace.holds > 0) return;
    this.#open.delete(record);
    processTracingChannel.finish(trace.event);
  }

  close(): void {
    for (const { event } of this.#open.values()) processTracingChannel.finish(event);
    this.#open.clear();
  }
}
