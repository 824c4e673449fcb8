/** Hanging and long transactions, stalled streams applications, and the connectors, queries and tables on the servers. */
import { readableDuration } from "@samsa/env";
import { advisesRepair } from "../finding-command.ts";
import { type ProblemCode, problemKinds } from "../problems/catalogue.ts";
import { canAcknowledge, mergeProblems } from "../problems/problem.ts";
import { type OwnedProblem, titleOfOwner } from "../problems/problem-source.ts";
import type { ClusterState, ServerWorkloads } from "../state/cluster-state.ts";
import { createFinding, type HealthFinding } from "./finding.ts";
import { quoteShellArgument } from "./formatting.ts";

const reasonLengthMax = 300;
const tableLagRecordsMax = 10_000_000;

export function checkHangingTransactions({ hangingTransactions, nowMs }: ClusterState): HealthFinding[] {
  return hangingTransactions.map(({ topic, partition, transactionStartOffset: offset, lastTimestamp }) =>
    createFinding("transaction-hanging", "critical", {
      cause: `A transaction in ${topic}-${partition} has been open for ${readableDuration(nowMs - lastTimestamp)}, and no coordinator knows it. Consumers with read_committed stop at offset ${offset}.`,
      advice: "Abort it. Its records are discarded:",
      command: `samsa transactions abort --topic=${topic} --partition ${partition} --start-offset ${offset}`,
      topics: [topic],
    }),
  );
}

export function checkOpenTransactions({ openTransactions = [], nowMs }: ClusterState): HealthFinding[] {
  return openTransactions.flatMap(({ transactionalId, startTimestamp, timeoutMs, partitions }) => {
    const [first, ...others] = partitions;
    if (first === undefined) return [];
    const rest = others.length === 0 ? "" : `, and in ${others.length} more partitions`;
    return createFinding("transaction-open", "notice", {
      cause: `The transaction of ${transactionalId} has been open for ${readableDuration(nowMs - startTimestamp)}. Views, sinks and consumers with read_committed stop at offset ${first.transactionStartOffset} of ${first.topic}-${first.partition}${rest}.`,
      advice: `It times out after ${readableDuration(timeoutMs)}. If its producer hangs, abort it now. Its records are discarded:`,
      command: `samsa transactions forceTerminateTransaction ${quoteShellArgument(transactionalId)}`,
      topics: [...new Set(partitions.map(({ topic }) => topic))],
    });
  });
}

export function checkStreamsApplications({ stalledApplications = [] }: ClusterState): HealthFinding[] {
  return stalledApplications.map(({ id, hosts }) =>
    createFinding("application-stalled", "warning", {
      cause: `The streams application ${id} makes no progress on ${hosts.join(", ")}, because its commits keep failing.`,
      advice: "Its log and application.problem have the reason. If a step blocks the event loop, make it asynchronous.",
    }),
  );
}

export function checkStoppedWriters({ waitingApplications = [] }: ClusterState): HealthFinding[] {
  return Array.from(
    Map.groupBy(waitingApplications, ({ writer }) => writer),
    ([writer, readers]) =>
      createFinding("writer-stopped", "warning", {
        cause: `The final results of ${readers.map(({ id }) => id).join(", ")} wait for ${writer}, which writes an input and has stopped with unread records.`,
        advice:
          "Start it again. If it will never run again, for example because it has another id now, delete its group:",
        command: `samsa groups delete ${quoteShellArgument(writer)}`,
      }),
  );
}

export function checkConnectorsQueriesAndTables({
  failedConnectors = [],
  failedQueries = [],
  tables = [],
  problems = [],
}: ServerWorkloads): HealthFinding[] {
  const connectors = failedConnectors.map(({ name, reason }) =>
    createFinding("connector-failed", "critical", {
      cause: `The connector ${name} has failed: ${firstLine(reason)}`,
      advice: advisesRepair(reason)
        ? "Check that it reads the right database. This reads all tables again, and deletes the rows that only the copies have:"
        : "Fix the cause, and restart the connector:",
      command: `samsa connect ${advisesRepair(reason) ? "repair" : "restart"} ${quoteShellArgument(name)}`,
    }),
  );
  const titles = new Map(problems.flatMap(({ owner, ownerTitle }) => (ownerTitle ? [[owner.name, ownerTitle]] : [])));
  const queries = failedQueries.map(({ id, reason }) =>
    createFinding("query-failed", "critical", {
      cause: `The ${titles.get(id) ?? `query ${id}`} has failed: ${firstLine(reason)}`,
      advice: "Fix the cause; the server restarts the query automatically. To see its statement and its errors:",
      command: `samsa sql --execute ${quoteShellArgument(`EXPLAIN ${id};`)}`,
    }),
  );
  const lagging = tables.flatMap(({ name, lag, problem, isRefused }) =>
    problem === null
      ? largeLag(name, lag ?? 0)
      : createFinding("table-lagging", isRefused ? "critical" : "warning", {
          cause: `The table ${name} is not written${lag === null ? "" : ` and lags by ${lag} records`}, so its topic's retention waits: ${firstLine(problem)}`,
          advice: isRefused ? "Fix the cause." : "Fix the cause; the server retries automatically.",
        }),
  );
  return [...connectors, ...queries, ...lagging];
}

/** These have findings from the routes that Kafka Connect and ksqlDB have too. */
const codesOfStates: readonly ProblemCode[] = ["connector-failed", "query-failed", "table-lagging"];
const shownDetailsMax = 5;

/** A connector that stands still gives these to each of its tables. The query of a stored one is named like TABLE_T_5. */
const isSharedByTables = ({ owner, code }: OwnedProblem): boolean =>
  (code === "source-silent" || code === "view-stale") &&
  (owner.kind === "table" || (owner.kind === "query" && /^TABLE_.+_\d+$/s.test(owner.name)));

function findingKeyOf(problem: OwnedProblem): string {
  const { owner, code, subject, service } = problem;
  return JSON.stringify(
    isSharedByTables(problem) ? { kind: owner.kind, code, subject, service } : [owner.kind, code, owner.name],
  );
}

function describeOtherTables(problems: readonly OwnedProblem[]): string[] {
  const names = [...new Set(problems.map((each) => `the ${titleOfOwner(each)}`))].slice(1);
  const rest = names.length - shownDetailsMax;
  const more = rest > 0 ? ` and ${rest} more, which samsa health --json lists` : "";
  return names.length === 0 ? [] : [`This also affects ${names.slice(0, shownDetailsMax).join(", ")}${more}.`];
}

/** Several servers can report the same problem. */
export function checkProblems({ problems: all = [] }: ServerWorkloads): HealthFinding[] {
  const groups = Map.groupBy(all, findingKeyOf);
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    if (first === undefined || (codesOfStates.includes(first.code) && first.service === undefined)) return [];
    const { owner, code, severity } = first;
    const { text } = problemKinds[code];
    const remedy = problemKinds[code].remedy.replaceAll("NAME", () => quoteShellArgument(owner.name));
    const problems = [...Map.groupBy(group, (each) => each.owner.name).values()].flatMap((own) => mergeProblems(own));
    const details = [...new Set(problems.flatMap((each) => each.details))];
    const more =
      details.length > shownDetailsMax ? [`samsa health --json lists ${details.length - shownDetailsMax} more.`] : [];
    const place = first.service === undefined ? "" : ` of the SQL service ${first.service}`;
    const cause = [
      `The ${titleOfOwner(first)}${place}: ${text}`,
      ...details.slice(0, shownDetailsMax),
      ...more,
      ...describeOtherTables(problems),
    ].join("\n");
    const command = `samsa health acknowledge ${owner.kind} ${quoteShellArgument(owner.name)} --code ${code}`;
    const fields = canAcknowledge(first)
      ? { advice: `${remedy} If this remains, acknowledge it:`, command }
      : { advice: remedy };
    return { ...createFinding(code, severity, { cause, ...fields }), problems };
  });
}

/**
 * For people: leaves out that a view is not current, if the notice of its silent source says so already. JSON keeps
 * both findings, because scripts and alerts use their codes.
 */
export function withoutRepeatedNotices(findings: readonly HealthFinding[]): HealthFinding[] {
  const keyOf = ({ owner, service }: OwnedProblem): string => JSON.stringify([owner.kind, owner.name, service]);
  const waiting = new Set(
    findings.flatMap(({ code, problems = [] }) => (code === "source-silent" ? problems.map(keyOf) : [])),
  );
  return findings.filter(
    ({ code, severity, problems = [] }) =>
      code !== "view-stale" || severity !== "notice" || !problems.every((each) => waiting.has(keyOf(each))),
  );
}

function largeLag(table: string, lag: number): HealthFinding[] {
  if (lag <= tableLagRecordsMax) return [];
  const cause = `The table ${table} lags by ${lag} records, and its topic's retention waits for it.`;
  return [
    createFinding("table-lagging", "notice", { cause, advice: "Check that the lag falls:", command: "samsa tables" }),
  ];
}

/** Java's workers send whole stack traces. */
function firstLine(reason: string): string {
  const [line = ""] = reason.split("\n", 1);
  return line.length > reasonLengthMax ? `${line.slice(0, reasonLengthMax)}…` : line;
}
