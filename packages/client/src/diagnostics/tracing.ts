/**
 * The tracing channels `samsa:send` and `samsa:process`, with one operation for each record. Without subscribers no
 * event is created.
 *
 * Invariant: each operation publishes `start` and `asyncEnd` exactly once, with the same event object.
 */
import diagnostics, { type Channel } from "node:diagnostics_channel";
import type { HeaderToWrite } from "@samsa/protocol/records";
import type { SentRecord } from "../producer/delivery.ts";

interface TraceEvent {
  readonly topic: string;
  /** Set before `error` is published. */
  error?: unknown;
}

/** The event of the tracing channel `samsa:send`: from `send` until the record is acknowledged or has failed. */
export interface SendTraceEvent extends TraceEvent {
  readonly clientId: string;
  readonly isTombstone: boolean;
  /** Set for a dead letter, and for a job that is retried or moved. It belongs to the trace in its headers. */
  readonly isCopy?: true;
  /** A subscriber of `start` may replace the list. */
  headers: readonly HeaderToWrite[];
  /** Set before `asyncEnd` is published, unless the record has failed. */
  result?: SentRecord;
}

/** The event of the tracing channel `samsa:process`: while a loop, a handler, a stream or a sink works on a record. */
export interface ProcessTraceEvent extends TraceEvent {
  /** The consumer group, the share group or the application id. */
  readonly group: string | undefined;
  readonly partition: number;
  readonly offset: number;
  readonly headers: readonly HeaderToWrite[];
  /** A subscriber of `start` may set this to run handlers and steps in its context. It may be called several times. */
  run?: <Result>(work: () => Result) => Result;
  /** The same for the body of a loop, which is not a function. It is called synchronously by the code of the loop. */
  enter?: () => void;
}

type Phase = "start" | "end" | "error" | "asyncStart" | "asyncEnd";

/** Publishes the phases of Node's `TracingChannel` for operations that are neither a call nor a promise. */
class RecordTracing<Event extends TraceEvent> {
  readonly #channels: Readonly<Record<Phase, Channel>>;

  constructor(name: string) {
    const channel = (phase: Phase): Channel => diagnostics.channel(`tracing:${name}:${phase}`);
    this.#channels = {
      start: channel("start"),
      end: channel("end"),
      error: channel("error"),
      asyncStart: channel("asyncStart"),
      asyncEnd: channel("asyncEnd"),
    };
  }

  get hasSubscribers(): boolean {
    return this.#channels.start.hasSubscribers || this.#channels.asyncEnd.hasSubscribers;
  }

  start(event: Event): Event {
    this.#channels.start.publish(event);
    this.#channels.end.publish(event);
    return event;
  }

  finish(event: Event): void {
    this.#channels.asyncStart.publish(event);
    this.#channels.asyncEnd.publish(event);
  }

  fail(event: Event, error: unknown): void {
    event.error = error;
    this.#channels.error.publish(event);
    this.finish(event);
  }
}

export const sendTracingChannel: RecordTracing<SendTraceEvent> = new RecordTracing("samsa:send");
export const processTracingChannel: RecordTracing<ProcessTraceEvent> = new RecordTracing("samsa:process");
