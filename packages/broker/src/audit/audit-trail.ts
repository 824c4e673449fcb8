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
import { RepeatedCommits } from "./repeated-commits.ts";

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

export class AuditTrail {
  readonly topic: string | undefined;
  readonly repeatedCommits: RepeatedCommits;
  readonly #recordsAll: boolean;
  readonly #logger: Logger;
  readonly #writer: AuditTopicWriter | undefined;

  constructor(properties: ReadonlyMap<string, string>, options: AuditTopicWriterOptions) {
    const topic = properties.get(auditTopicKey)?.trim() || undefined;
    this.topic = topic;
    this.repeatedCommits = new RepeatedCommits(options.world.clock);
    this.#recordsAll =
      topic !== undefined || properties.has(auditLevelKey) || readAuthorizerSettings(properties) !== undefined;
    this.#logger = options.world.logger.child(auditTrailLoggerName);
    this.#writer = topic === undefined ? undefined : new AuditTopicWriter(topic, options);
  }

  /** A node without ACLs and without audit settings records only deletions. */
  records(operation: string): boolean {
    return this.#recordsAll || operation.startsWith("Delete");
  }

  record(event: AuditEvent): void {
    if (!this.records(event.operation)) return;
    const logged = logAuditEvent(this.#logger, event);
    this.#writer?.add(logged);
  }

  recordRequest(
    { principal, remoteAddress: address }: Pick<ForwardedClient, "principal" | "remoteAddress">,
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
    this.repeatedCommits.flush();
    await this.#writer?.flush();
  }

  close(): void {
    this.repeatedCommits.flush();
    this.#writer?.close();
  }
}
