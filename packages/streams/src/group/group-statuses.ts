/** Handles the statuses that the group returns with each heartbeat. */
import { KafkaError } from "@samsa/client";
import type { Clock, Logger } from "@samsa/env";

/** The status codes of the protocol. */
const groupStatus = {
  staleTopology: 0,
  missingSourceTopics: 1,
  incorrectlyPartitionedTopics: 2,
  missingInternalTopics: 3,
  shutdownApplication: 4,
  assignmentDelayed: 5,
} as const;

/** The broker resolves these by itself. */
const passingStatuses: ReadonlySet<number> = new Set([
  groupStatus.assignmentDelayed,
  groupStatus.missingInternalTopics,
]);

/** Brokers report a failed creation of internal topics only in the text of the status. */
const failedCreation = /Unauthorized to CREATE|Creation failed/;

export interface StreamsGroupStatus {
  readonly statusCode: number;
  readonly statusDetail: string;
}

export interface GroupStatusHandlerOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly applicationId: string;
  /** Called when all instances must stop. */
  readonly mustStop: () => void;
  /** Called when the group can never assign tasks. */
  readonly failed: (error: KafkaError) => void;
}

export class GroupStatusHandler {
  readonly #options: GroupStatusHandlerOptions;
  /** The last reported statuses as JSON, to log only changes. */
  #lastLogged = "";
  /** When topics that the application reads were first reported as missing. */
  #missingSinceMs: number | undefined;
  /** True if the last response had no status. */
  isQuiet = false;

  constructor(options: GroupStatusHandlerOptions) {
    this.#options = options;
  }

  update(statuses: readonly StreamsGroupStatus[], heartbeatIntervalMs: number): void {
    this.isQuiet = statuses.length === 0;
    this.#checkTopics(statuses, heartbeatIntervalMs);
    const text = JSON.stringify(statuses);
    if (text === this.#lastLogged) return;
    this.#lastLogged = text;
    for (const status of statuses) this.#onNewStatus(status);
  }

  #onNewStatus({ statusCode, statusDetail }: StreamsGroupStatus): void {
    const { logger, applicationId, mustStop, failed } = this.#options;
    if (statusCode === groupStatus.shutdownApplication) {
      logger.warn("Another instance has requested a shutdown of the application");
      mustStop();
    } else if (statusCode === groupStatus.incorrectlyPartitionedTopics)
      failed(new KafkaError("BAD_OPTION", `the group ${applicationId} cannot assign tasks: ${statusDetail}`));
    else if (passingStatuses.has(statusCode) && !failedCreation.test(statusDetail))
      logger.info(`The group ${applicationId} is not ready yet: ${statusDetail}`);
    else logger.warn(`The group ${applicationId} reports: ${statusDetail}`);
  }

  /**
   * A topic may be deleted and immediately created again. As in Kafka Streams, a missing topic is an error only after
   * two heartbeats.
   */
  #checkTopics(statuses: readonly StreamsGroupStatus[], heartbeatIntervalMs: number): void {
    const missing = statuses.find(({ statusCode }) => statusCode === groupStatus.missingSourceTopics);
    const nowMs = this.#options.clock.monotonicMs();
    if (missing === undefined) this.#missingSinceMs = undefined;
    else {
      this.#missingSinceMs ??= nowMs;
      if (nowMs - this.#missingSinceMs > 2 * heartbeatIntervalMs)
        this.#options.failed(new KafkaError("UNKNOWN_TOPIC_OR_PARTITION", missing.statusDetail));
    }
  }
}
