/**
 * The audit log of authorization, under Kafka's logger name and in Kafka's format: who was allowed or denied what, from
 * where, and by which rule. Denials are logged at INFO, the rest at DEBUG.
 */

import type { Clock, Logger } from "@samsa/env";
import { auditLoggerName } from "@samsa/metadata/configuration";
import type { Acl } from "@samsa/metadata/image";
import {
  type AclOperation,
  aclAllOperationsCode,
  aclOperation,
  aclPatternType,
  aclPermissionType,
  aclResourceType,
} from "@samsa/protocol/acl-codes";
import type { AclRequester, AuthorizedResource, PermissionCheckPurpose } from "./authorizer.ts";
import { printable } from "./printable.ts";
import { RateLimitedLog } from "./rate-limited-log.ts";

export interface AuthorizationDecision {
  readonly isAllowed: boolean;
  /** The ACL that decides, or the name of another rule. */
  readonly rule: Acl | string;
}

export interface AuditEntry extends AuthorizationDecision {
  readonly requester: AclRequester;
  readonly operation: AclOperation;
  readonly resource: AuthorizedResource;
}

export class AuditLog {
  readonly #logsAllowed: boolean;
  /** Bounded separately, so that many allowed operations do not crowd out a denial. */
  readonly #allowed: RateLimitedLog;
  readonly #denied: RateLimitedLog;

  constructor({ clock, logger }: { readonly clock: Clock; readonly logger: Logger }) {
    const audit = logger.child(auditLoggerName);
    this.#logsAllowed = audit.writesDebug === true;
    this.#allowed = new RateLimitedLog(clock, (line, fields) => audit.debug(line, fields));
    this.#denied = new RateLimitedLog(clock, (line, fields) => audit.info(line, fields));
  }

  /** Called before `log`: most decisions are not logged, and must not cost a string. */
  isLogged(isAllowed: boolean, purpose: PermissionCheckPurpose): boolean {
    return isAllowed ? this.#logsAllowed && purpose !== "description" : purpose === "use";
  }

  log(decided: AuditEntry): void {
    const { type, name } = decided.requester.principal;
    const lines = decided.isAllowed ? this.#allowed : this.#denied;
    lines.add(printable(`${type}:${name}`), auditLine(decided));
  }

  /** Logs the pending counts. */
  close(): void {
    this.#allowed.close();
    this.#denied.close();
  }
}

/** Each decision is about one reference to the resource, so the count is always 1. */
function auditLine({ requester, operation, resource, isAllowed, rule }: AuditEntry): string {
  const { principal, remoteAddress, requestName = "UNKNOWN" } = requester;
  const pattern = resource.name === null ? "ANY:*" : `LITERAL:${printable(resource.name)}`;
  const isForUnknownGroups =
    !isAllowed &&
    typeof rule !== "string" &&
    rule.principal.startsWith("Group:") &&
    !principal.groups?.has(rule.principal);
  return [
    `Principal = ${printable(`${principal.type}:${principal.name}`)} is ${isAllowed ? "Allowed" : "Denied"}`,
    `operation = ${operation} from host = ${printable(remoteAddress)}`,
    `on resource = ${snakeToPascalCase(resource.type)}:${pattern}`,
    `for request = ${snakeToPascalCase(requestName)} with resourceRefCount = 1`,
    `based on rule ${typeof rule === "string" ? rule : `MatchingAcl(acl=${shownAcl(rule)})`}`,
    ...(isForUnknownGroups ? ["because the token does not state the user's groups"] : []),
  ].join(" ");
}

function shownAcl(acl: Acl): string {
  const fields = {
    resourceType: nameOfCode(aclResourceType, acl.resourceType),
    resourceName: printable(acl.resourceName),
    patternType: nameOfCode(aclPatternType, acl.patternType),
    principal: printable(acl.principal),
    host: printable(acl.host),
    operation: acl.operation === aclAllOperationsCode ? "ALL" : nameOfCode(aclOperation, acl.operation),
    permissionType: nameOfCode(aclPermissionType, acl.permissionType),
  };
  const pairs = Object.entries(fields).map(([name, value]) => `${name}=${value}`);
  return `StandardAcl[${pairs.join(", ")}]`;
}

export function nameOfCode(codes: Readonly<Record<string, number>>, code: number): string {
  const [word = String(code)] = Object.entries(codes).find(([, each]) => each === code) ?? [];
  return word.toUpperCase();
}

/** Converts TRANSACTIONAL_ID to TransactionalId, as Kafka's log names resources and requests. */
export function snakeToPascalCase(name: string): string {
  return name
    .split("_")
    .map((word) => `${word.slice(0, 1)}${word.slice(1).toLowerCase()}`)
    .join("");
}
