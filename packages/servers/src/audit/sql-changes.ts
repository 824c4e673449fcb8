/** Describes the statements that change a SQL service. */
import type { AuditedChange } from "@samsa/broker/audit-event";
import type { StatementChange } from "@samsa/sql";

/** Quoted names may contain apostrophes, so they are matched too. */
const quoted = /(`[^`]*`|"[^"]*"|\b(?:KAFKA_TOPIC|(?:KEY_|VALUE_)?FORMAT) ?= ?'[\w.-]*')|'(?:[^']|'')*'/g;

/** A text literal may be a secret, such as the key of a hash. */
export function describeSqlChange({ commandId, statementText, hasFailed }: StatementChange): AuditedChange {
  const [, kind, name, action] = /^(\w+)\/(.*)\/(\w+)$/s.exec(commandId) ?? [];
  return {
    operation: "ExecuteStatement",
    subject: `${action === "execute" ? "query" : kind}:${name}`,
    result: hasFailed ? "FAILED" : "SUCCESS",
    details: statementText.replace(quoted, (_, kept?: string) => kept ?? "'[hidden]'").replace(/\s+/g, " "),
  };
}
