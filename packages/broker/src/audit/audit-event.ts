/** An administrative change, as the log and the audit topic have it. No field may contain a secret. */
import type { Logger } from "@samsa/env";
import { printable } from "../authorization/printable.ts";

export const auditTrailLoggerName = "samsa.audit";
export const auditTopicKey = "samsa.audit.topic";
export const auditLevelKey = "samsa.audit.level";

export interface AuditedChange {
  /** Such as `DeleteTopics`. */
  readonly operation: string;
  /** Such as `topic:orders`. */
  readonly subject: string;
  /** `SUCCESS`, or the name of the error. */
  readonly result: string;
  readonly details: string;
}

export interface AuditEvent extends AuditedChange {
  /** Such as `User:shop`. */
  readonly user: string;
  readonly address: string;
}

const detailsCharactersMax = 10_000;

/** Returns the event as it was logged: long texts are cut, and control characters are escaped. */
export function logAuditEvent(logger: Logger, event: AuditEvent): AuditEvent {
  const { operation, result } = event;
  const fields = {
    user: printable(event.user),
    address: printable(event.address),
    subject: printable(event.subject),
    result,
  };
  const details = printable(event.details, detailsCharactersMax);
  logger.info(operation, { ...fields, ...(details !== "" && { details }) });
  return { operation, ...fields, details };
}
