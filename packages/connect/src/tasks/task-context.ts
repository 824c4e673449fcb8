/** What a task needs, whatever it does, and what it reports. */

import type { Kafka } from "@samsa/client";
import { type Clock, type Logger, sleep } from "@samsa/env";
import type { ConnectorConfiguration } from "../configuration/connector-configuration.ts";
import { createMaskingLogger } from "../configuration/hidden-secrets.ts";
import type { ConnectorContext, MachineAccess, SettingDefinitions } from "../connector/index.ts";
import type { SnapshotCounts } from "../connector/snapshot-meter.ts";
import type { TaskProblems } from "../problems/task-problems.ts";
import type { StringMap } from "../storage/configurations.ts";

/** How long a connector may take to end after the request to stop. */
export const taskStopTimeoutMs = 5000;

export interface TaskProgressListener {
  /** The task has begun. */
  readonly started: () => void;
  /** The task has done a part of its work. */
  readonly worked: () => void;
  /** The task has begun work. After a failure only its success shows that the task runs again. */
  readonly working: () => void;
  /** The task begins or ends to read whole tables, which it may have to read again after a failure. */
  readonly readsSnapshot: (isReading: boolean) => void;
  /** The task retries its work by itself. It counts as failed until it has worked. */
  readonly retrying: (reason: string) => void;
}

export interface TaskMetrics {
  /** Records that are written, since the task has started. */
  records: number;
  /** Records that are left out because of their data. */
  skipped: number;
  /** The lag of a source; undefined if it is unknown. */
  behindRecords: number | undefined;
  behindBytes: number | undefined;
  /** When the newest record that is written was made. */
  newestMs: number | undefined;
  snapshot?: SnapshotCounts | undefined;
  catalogVersion?: string | undefined;
}

export function createEmptyTaskMetrics(): TaskMetrics {
  return { records: 0, skipped: 0, behindRecords: undefined, behindBytes: undefined, newestMs: undefined };
}

export interface TaskContext {
  readonly kafka: Kafka;
  readonly configuration: ConnectorConfiguration;
  readonly connectorName: string;
  /** The connector's stored configuration lacks `samsa.version`, as when Kafka Connect has created the connector. */
  readonly isUpgraded?: boolean | undefined;
  readonly task: number;
  /** The settings of the task: those of the connector, and what the connector has added for this task. */
  readonly settings: StringMap;
  readonly counts: TaskMetrics;
  readonly logger: Logger;
  /** Aborted when the task has to stop. */
  readonly signal: AbortSignal;
  readonly access: MachineAccess;
  readonly progress: TaskProgressListener;
  readonly problems: TaskProblems;
  /** The task counts as stalled if the work takes too long. */
  readonly watch: <Result>(work: Promise<Result>, detail?: string) => Promise<Result>;
  /** Resolves when the group confirms that the task belongs to this worker, or when the signal is aborted. */
  readonly confirmed: () => Promise<void>;
  /** Whether the task certainly has not been given to another worker. */
  readonly isHeld: () => boolean;
  /** The task reads or writes the topic. */
  readonly usesTopic: (topic: string) => void;
}

/** The task cannot go on until somebody changes its configuration or restarts it. */
export class TaskStopped extends Error {
  override readonly name = "TaskStopped";
}

export function createConnectorContext({
  kafka,
  configuration,
  connectorName,
  logger,
  signal,
  access,
}: Pick<
  TaskContext,
  "kafka" | "configuration" | "connectorName" | "logger" | "signal" | "access"
>): ConnectorContext<SettingDefinitions> {
  const { clock, files } = kafka.cluster.world;
  return {
    name: connectorName,
    config: configuration.own,
    signal,
    logger: createMaskingLogger(logger, configuration.hide),
    clock,
    files,
    kafka,
    sleep: (delayMs) => sleepOrThrow(clock, delayMs, signal),
    allowedPath: (path) => access.allowedPath(path),
    allowedAddress: (port) => access.allowedAddress(port),
    openObjectStore: (location) => access.openObjectStore(location),
  };
}

/** Rejects when the signal is aborted. */
export async function sleepOrThrow(clock: Clock, delayMs: number, signal: AbortSignal): Promise<void> {
  await sleep(clock, delayMs, { signal });
  signal.throwIfAborted();
}

export function whenAborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve();
    else signal.addEventListener("abort", () => resolve(), { once: true });
  });
}

/** Rejects when the signal is aborted, even if the work goes on. */
export function raceWithAbort<Result>(
  signal: AbortSignal,
  work: Result | Promise<Result>,
  message: string,
): Promise<Result> {
  const late = whenAborted(signal).then(() => {
    throw new Error(message);
  });
  return Promise.race([work, late]);
}

/** Resolves when the work ends, or after this time, even if the work goes on. */
export async function waitForWorkOrTimeout(
  clock: Clock,
  timeMsMax: number,
  work: Promise<unknown> | undefined,
): Promise<void> {
  const late = Promise.withResolvers<void>();
  const timer = clock.setTimer(timeMsMax, late.resolve);
  await Promise.race([work, late.promise]).finally(() => timer.cancel());
}
