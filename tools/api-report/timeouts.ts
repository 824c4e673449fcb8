/**
 * Lists the default timeouts that users wait for or size their programs by, unless a setting or a flag has them already.
 * Most are private constants, so their values are read from the source files.
 */
import { parseSync } from "rolldown/utils";
import type { Report } from "./report.ts";
import type { Tree } from "./types.ts";

/** By the file in `packages/`: the name in the report, and that of the constant, property or option in the file. */
const timeouts: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "broker/src/coordinators/group-settings.ts": { "views session": "shortSessionTimeoutMs" },
  "streams/src/group/streams-membership.ts": { "views heartbeat": "quickHeartbeatMs" },
  "sql/src/engine/views/commit-work.ts": { "views transaction": "viewTransactionTimeoutMs" },
  "sql/src/engine/epochs/epoch-pacing.ts": { "views epoch-interval": "epochIntervalMs" },
  "sql/src/engine/epochs/commit-log.ts": { "views split-commit": "holdMsMax" },
  "sql/src/engine/running/query-completeness.ts": { "views stale": "staleMsMin" },
  "sql/src/language/settings/settings.ts": { "sql reads-and-locks": "usualMs" },
  "sql/src/serving/reads/views/common-epoch.ts": { "sql first-read": "firstReadTimeoutMs" },
  "sql/src/serving/reads/pull/restoring-table.ts": { "sql read-during-restore": "restoreWaitMsMax" },
  "sql/src/engine/epochs/limited-wait.ts": {
    "sql read-during-failover": "waitMsMax",
    "sql read-without-last-step": "waitMsMax",
  },
  "sql/src/serving/reads/views/last-steps.ts": { "sql read-before-replay": "replayWaitMsMax" },
  "sql/src/engine/epochs/silent-owner.ts": { "sql read-from-silent-server": "silenceMsMax" },
  "sql/src/common/lease.ts": { "sql read-lease": "leaseMs", "sql write-beside-silent-reader": "leaseMs" },
  "sql/src/engine/epochs/step-lease.ts": { "sql read-lease-offline": "leaseWithoutResponseMs" },
  "sql/src/serving/reads/commits/commit-publisher.ts": { "sql write-notice": "timeoutMs" },
  "sql/src/serving/writes/lease-messages.ts": { "sql write-lease": "leaseTimeoutMs" },
  "sql/src/serving/writes/table-fences.ts": { "sql table-claim": "fenceTimeoutMs" },
  "sql/src/serving/writes/commits.ts": {
    "sql commit": "transactionTimeoutMs",
    "sql write-delivery": "deliveryTimeoutMs",
  },
  "sql/src/serving/service/log/statement-topic.ts": { "sql statement-storage": "storingMsMax" },
  "sql/src/serving/service/schemas/connector-tables.ts": { "sql import": "topicWaitMsMax" },
  "sql/src/serving/service/statements/assert-topic.ts": { "sql assert-topic": "defaultTimeoutMs" },
  "sql/src/serving/service/schemas/assert-schema.ts": { "sql assert-schema": "defaultTimeoutMs" },
  "servers/src/sql-server/endpoints/wait.ts": { "sql wait": "defaultTimeoutMs" },
  "servers/src/sql-server/limits.ts": {
    "sql http-slow-client": "slowClientMs",
    "sql http-heartbeat": "heartbeatMs",
    "sql http-first-bytes": "firstBytesMs",
    "sql earlier-statement": "catchUpMs",
  },
  "servers/src/sql-server/pg/limits.ts": { "sql pg-login": "loginMs", "sql pg-slow-client": "slowClientMs" },
  "sql/src/serving/live-server/refusals.ts": { "live run": "runMsMax" },
  "sql/src/serving/live-server/group-query.ts": { "live stale": "staleAfterMs" },
  "sql/src/live-client/protocol.ts": { "live heartbeat": "heartbeatMs" },
  "sql/src/live-client/shared-queries.ts": { "live caught-up": "caughtUpTimeoutMs", "live linger": "defaultLingerMs" },
  "sql/src/live-client/together.ts": { "live together": "waitMsMax" },
  "sql/src/live-client/handler.ts": { "live login-check": "recheckMs", "live long-poll": "pollMs" },
  "sql/src/live-client/node-adapter.ts": { "live slow-client": "slowClientMs" },
  "client/src/kafka-options.ts": {
    "client call": "timeoutMs",
    "client request": "requestTimeoutMs",
    "client connect": "connectTimeoutMs",
    "client metadata-age": "metadataAgeMsMax",
  },
  "client/src/kafka.ts": { "client idle-connection": "connectionIdleMsMax" },
  "client/src/producer/producer-options.ts": {
    "producer delivery": "deliveryTimeoutMs",
    "producer transaction": "transactionTimeoutMs",
  },
  "client/src/producer/placing/accumulator.ts": { "producer missing-topic": "topicTimeoutMs" },
  "client/src/consumer/consumer-options.ts": {
    "consumer session": "sessionTimeoutMs",
    "consumer rebalance": "rebalanceTimeoutMs",
    "consumer commit-interval": "commitIntervalMs",
  },
  "client/src/consumer/consumer.ts": { "consumer close": "closeTimeoutMs" },
  "client/src/consumer/running/partition-run.ts": { "consumer drain": "shortDrainMs" },
  "client/src/consumer/running/backoff.ts": { "consumer backoff": "defaultBackoffMs" },
  "client/src/share-consumer/share-consumer-options.ts": { "share-consumer handler": "handlerTimeoutMs" },
  "client/src/share-consumer/share-consumer.ts": { "share-consumer close": "closeTimeoutMs" },
  "client/src/queue/queue-worker.ts": { "queue handler": "timeoutMs" },
  "streams/src/application/options.ts": {
    "streams transaction": "transactionTimeoutMs",
    "streams rebalance": "rebalanceTimeoutMs",
    "streams start": "startTimeoutMs",
    "streams commit-interval": "commitIntervalMs",
  },
  "streams/src/application/application.ts": { "streams close": "closeTimeoutMs" },
  "streams/src/operators/suspended-step-calls.ts": { "streams async-call": "asyncCallTimeoutMs" },
  "streams/src/graph/watermark-settings.ts": { "streams idle-partition": "idleMs" },
  "streams/src/admin/rebuild.ts": { "streams rebuild": "defaultTimeoutMs" },
  "connect/src/worker/worker.ts": { "connect session": "defaultSessionMs" },
  "connect/src/worker/check-configuration.ts": { "connect validation": "validationTimeoutMs" },
  "connect/src/tasks/task-context.ts": { "connect task-stop": "taskStopTimeoutMs" },
  "connect/src/storage/configuration-writer.ts": { "connect configuration-storage": "storingMsMax" },
  "connect/src/connectors/silent-connection.ts": { "connect silent-database": "silenceMsMax" },
  "connect/src/connectors/http/http-endpoint.ts": { "connect http-request": "httpRequestTimeoutMs" },
  "client/src/progress/source-progress.ts": { "connect source-heartbeat": "sourceHeartbeatMs" },
  "registry/src/client/registry-options.ts": { "registry client": "timeoutMs" },
  "registry/src/service/open-registry.ts": { "registry session": "sessionTimeoutMs" },
  "registry/src/service/registry.ts": { "registry election": "electionMsMax" },
  "registry/src/storage/schemas-topic.ts": { "registry storage": "storingMsMax" },
  "lake/src/topics/tables.ts": { "tables reader": "readerWaitMsMax" },
  "servers/src/tables-server/tokens.ts": { "tables token": "validMs" },
  "console/src/server/sign-in/sessions.ts": { "console idle-session": "idleMsMax", "console session": "sessionMsMax" },
  "servers/src/http-security/user.ts": { "servers login-check": "checkMs" },
  "commands/src/cluster-command/connection.ts": { "commands connect": "connectTimeoutMs" },
};

export function addTimeouts(report: Report, read: (path: string) => string): void {
  for (const [file, names] of Object.entries(timeouts)) {
    const defaults = numericDefaultsOf(read(`packages/${file}`));
    for (const [name, identifier] of Object.entries(names)) {
      const [value, ...others] = defaults.get(identifier) ?? [];
      if (value === undefined || others.length > 0)
        throw new Error(`packages/${file} must have one value for ${identifier}. Update tools/api-report/timeouts.ts.`);
      report.add(`timeout ${name}`, `${value} ms`);
    }
  }
}

/** Finds `name = 1`, `name: 1` and `options.name ?? 1`, also with products, constants of the file and objects of these. */
export function numericDefaultsOf(source: string): Map<string, Set<string>> {
  const found = new Map<string, Set<string>>();
  function evaluate(node: Tree): string | undefined {
    if (node?.type === "Literal") return typeof node.value === "number" ? String(node.value) : undefined;
    if (node?.type === "Identifier") return constants.get(node.name);
    if (node?.type === "TSAsExpression") return evaluate(node.expression);
    if (node?.type === "ObjectExpression") {
      const parts = node.properties.map(({ key, value }: Tree) => evaluate(value) && `${key.name} ${evaluate(value)}`);
      return parts.length > 0 && parts.every(Boolean) ? parts.join(", ") : undefined;
    }
    if (node?.type !== "BinaryExpression") return undefined;
    const [left, right] = [Number(evaluate(node.left)), Number(evaluate(node.right))];
    const result = { "*": left * right, "+": left + right, "/": left / right }[node.operator as string] ?? Number.NaN;
    return Number.isNaN(result) ? undefined : String(result);
  }
  const constants = new Map<string, string>();
  function visit(node: Tree): void {
    if (typeof node !== "object" || node === null) return;
    const [target, given] = assignmentOf(node);
    const [name, value] = [target?.name ?? target?.property?.name, evaluate(given)];
    if (name !== undefined && value !== undefined) {
      found.set(name, (found.get(name) ?? new Set<string>()).add(value));
      if (node.type === "VariableDeclarator") constants.set(name, value);
    }
    for (const child of Object.values(node)) visit(child);
  }
  visit(parseSync("source.ts", source).program);
  return found;
}

function assignmentOf(node: Tree): readonly [target?: Tree, value?: Tree] {
  if (node.type === "VariableDeclarator") return [node.id, node.init];
  if (node.type === "Property") return [node.key, node.value];
  if (node.type === "AssignmentPattern") return [node.left, node.right];
  // In `a ?? b ?? 1`, the number is the default of b.
  if (node.operator === "??") return [node.left.operator === "??" ? node.left.right : node.left, node.right];
  return [];
}
