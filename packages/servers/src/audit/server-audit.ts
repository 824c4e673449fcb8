/** Records the changes that users make through a server: by its node, or without one in the server's own log. */
import { STATUS_CODES } from "node:http";
import { type AuditEvent, type AuditedChange, auditTrailLoggerName, logAuditEvent } from "@samsa/broker/audit-event";
import type { MessageFromServer } from "../definition/messages.ts";
import type { ServerSetup } from "../server-setup/setup.ts";

export interface ServerAuditEvent extends AuditEvent {
  /** The user's address as the request claims it. Only a node can verify its signature. */
  readonly forwardedFor: string | undefined;
}

export type ServerAudit = (event: ServerAuditEvent) => void;

export type RequestedChange = Omit<AuditedChange, "result">;

export function createServerAudit({ node, world }: Pick<ServerSetup, "node" | "world">): ServerAudit {
  if (node !== undefined) return (event) => node.send({ kind: "audit", event } satisfies MessageFromServer);
  const logger = world.logger.child(auditTrailLoggerName);
  return (event) => void logAuditEvent(logger, event);
}

/** Such as `FORBIDDEN`. The message of an error is not recorded, because it may quote a secret. */
export function resultOfStatus(status: number): string {
  return status < 400 ? "SUCCESS" : (STATUS_CODES[status] ?? "FAILED").toUpperCase().replaceAll(" ", "_");
}
