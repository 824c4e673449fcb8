/**
 * Records the administrative changes that clients request at this node and at its servers.
 *
 * Invariant: only the node that the client is connected to records a request, not the controller that it is forwarded to.
 */
import type { Logger } from "@samsa/env";
import type { ForwardedClient } from "@samsa/metadata";
import { readAuthorizerSettings } from "@samsa/metadata/configuration";
import { errorByCode, errorCode } from "@samsa/protocol";
import { type AuditEvent, auditLevelKey, auditTopicKey, auditTrailLoggerName, logAuditEvent } from "./audit-event.ts";
import { AuditTopicWriter, type AuditTopicWriterOptions } from "./audit-topic-writer.ts";
import { PeriodicOffsets } from "./periodic-offsets.ts";

/** One item of a request, with the error code of its response. */
export interface RequestedChange {
  readonly subject: string;
  readonly code: number | undefined;
  readonly details?: string;
}

/** Nothing has changed: there was nothing to do, or the client sends the request again. */
const unrecordedCodes: ReadonlySet<number> = new Set([
  errorCode.TOPIC_ALREADY_EXISTS,
  errorCode.ELECTION_NOT_NEEDED,
  errorCode.INVALID_REPLICATION_FACTOR,
  errorCode.NOT_CONTROLLER,
  errorCode.NOT_COORDINATOR,
  errorCode.NOT_LEADER_OR_FOLLOWER,
  errorCode.COORDINATOR_LOAD_IN_PROGRESS,
  errorCode.THROTTLING_QUOTA_EXCEEDED,
]);

/** Returns undefined for a node without ACLs and without audit settings. */
export function openAuditTrail(
  properties: ReadonlyMap<string, string>,
  options: AuditTopicWriterOptions,
): AuditTrail | undefined {
  const topic = properties.get(auditTopicKey)?.trim() || undefined;
  const isEnabled =
    topic !== undefined || properties.has(auditLevelKey) || readAuthorizerSettings(properties) !== undefined;
  return isEnabled ? new AuditTrail(topic, options) : undefined;
}

export class AuditTrail {
  readonly periodicOffsets: PeriodicOffsets;
  readonly #logger: Logger;
  readonly #writer: AuditTopicWriter | undefined;

  constructor(topic: string | undefined, options: AuditTopicWriterOptions) {
    this.periodicOffsets = new PeriodicOffsets(options.world.clock);
    this.#logger = options.world.logger.child(auditTrailLoggerName);
    this.#writer = topic === undefined ? undefined : new AuditTopicWriter(topic, options);
  }

  record(event: AuditEvent): void {
    const logged = logAuditEvent(this.#logger, event);
    this.#writer?.add(logged);
  }

  recordRequest(
    { principal, remoteAddress: address }: ForwardedClient,
    operation: string,
    changes: readonly RequestedChange[],
  ): void {
    const user = `${principal.type}:${principal.name}`;
    for (const { subject, code = errorCode.NONE, details = "" } of changes) {
      const result = code === errorCode.NONE ? "SUCCESS" : errorByCode(code).name;
      if (!unrecordedCodes.has(code)) this.record({ user, address, operation, subject, result, details });
    }
  }

  /** Waits briefly until the topic has all events. */
  async flush(): Promise<void> {
    await this.#writer?.flush();
  }

  close(): void {
    this.#writer?.close();
  }
}
