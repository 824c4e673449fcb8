/** Counts, logs and copies the late records of a task: each one once, even if it is late for several windows. */
import { parseRedriveHeader } from "@samsa/client/internals";
import type { Clock, Logger } from "@samsa/env";
import type { Topology } from "../graph/topology.ts";
import type { TopicRecord } from "../records/topic-record.ts";
import { StepError } from "./step-error.ts";
import type { TaskStoresContext } from "./task-stores.ts";

export interface LateCount {
  readonly count: number;
  /** By the clock. */
  readonly lastAtMs: number;
}

/** The dead letter of this record is resolved, so only a new one shows that it still does not count. */
export class LateRedriveError extends Error {
  override readonly name = "LateRedriveError";
}

interface LateRecordsContext extends Pick<TaskStoresContext, "send" | "applicationId"> {
  readonly handleFailure?: (error: StepError) => void;
  readonly logger: Logger;
  readonly clock: Clock;
}

export class LateRecords {
  /** By topic. They are committed with the offsets. */
  readonly counts: Map<string, LateCount> = new Map();
  readonly #topology: Topology;
  readonly #context: LateRecordsContext;
  readonly #reported = new WeakSet<TopicRecord>();

  constructor(topology: Topology, context: LateRecordsContext) {
    this.#topology = topology;
    this.#context = context;
  }

  /** The result of a timer has no record, and is counted for `firstTopic`. */
  report(step: string, reason: string, record: TopicRecord | undefined, firstTopic: string): void {
    const { logger, clock, send, applicationId, handleFailure } = this.#context;
    const { lateListeners, lateRecordsTopic } = this.#topology;
    for (const listener of lateListeners) listener(reason);
    if (record !== undefined && this.#reported.has(record)) return;
    const counted = record?.topic ?? firstTopic;
    this.counts.set(counted, {
      count: (this.counts.get(counted)?.count ?? 0) + 1,
      lastAtMs: Math.floor(clock.nowMs()),
    });
    if (record === undefined) {
      logger.warn(`The result of a timer is too late for ${step}: ${reason}`);
      return;
    }
    this.#reported.add(record);
    const { timestamp } = record;
    const { key, value } = record.original ?? record;
    const { topic, partition, offset } = record.original ?? record.input ?? record;
    logger.warn(`The record at offset ${offset} of ${topic}-${partition} is too late for ${step}: ${reason}`, {
      timestamp,
      ...(lateRecordsTopic && { keptIn: lateRecordsTopic }),
    });
    if (parseRedriveHeader(record.headers)?.group === applicationId) {
      const message = `the redriven record is too late: ${reason}. samsa streams rebuild ${applicationId} reads its original in time`;
      handleFailure?.(new StepError(step, record, new LateRedriveError(message)));
    }
    if (!lateRecordsTopic) return;
    const added = Object.entries({ topic, partition, offset, step, reason, timestamp });
    const headers = [
      ...record.headers,
      ...added.map(([name, text]) => ({ key: `samsa.late.${name}`, value: `${text}` })),
    ];
    // The retention of the copy counts from its timestamp.
    const copy = { key, value, timestamp: Math.floor(clock.nowMs()), headers };
    send({ topic: lateRecordsTopic, partition: undefined, ...copy, isCopy: true }, step, record);
  }
}
