/**
 * Brings the connectors, tables and views of a restored cluster up to date:
 *
 *     sources resume ─▶ their snapshots ─▶ sinks resume ─▶ tables and views ─▶ outboxes
 *       ─▶ the sinks of views are rewritten ─▶ sinks ─▶ Iceberg tables ─▶ the sinks of tables are compared
 *
 * Invariant: no sink writes before all sources run. A source does not run while another cluster reads its replication slot.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Kafka } from "@samsa/client";
import { formatCount } from "@samsa/health";
import { type OwnedProblem, type ProblemCode, problemsPath } from "@samsa/health/problems";
import { describeCopyResult, removedRowsTopic, type SourceOutbox, type TableCopies } from "@samsa/health/verification";
import { StartError } from "../calling/start-error.ts";
import {
  type ConnectorConfig,
  ConnectRestClient,
  connectorPath,
  WorkerResponseError,
} from "../connect/connect-service.ts";
import { connectorFailureReasons, mostSevereConnectorState } from "../connect/connector-state.ts";
import { describeRewrite, rewriteSink } from "../connect/rewrite.ts";
import { connectorsNamed, waitForSnapshot } from "../connect/snapshot-wait.ts";
import { hasUndecidedRows, verifyCopies } from "../connect/verify.ts";
import { listAllObjects, requireComplete } from "../deploy/deployed-objects.ts";
import { findServerInCluster, sidecarServerKinds } from "../servers/find-server.ts";
import { SqlRestClient } from "../sql-prompt/sql-service.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { continueIcebergTables } from "./restored-tables.ts";

export interface CatchUpOptions {
  /** The connectors that were running at the time of the backup. The others stay as they are. */
  readonly connectors: readonly string[];
  /** The sinks whose targets the user has corrected. They are neither rewritten nor compared. */
  readonly corrected: readonly string[];
  /** Whether the sinks of views lose the rows that their views lack. Another program can have added those. */
  readonly removesExtraRows: boolean;
  readonly commandConfig: string;
  readonly startMsMax: number;
  /** For each wait after the snapshots, which take as long as they need. */
  readonly timeoutMs: number;
  readonly terminal: Terminal;
}

export interface CatchUpResult {
  /** Why something is not current. */
  readonly faults: readonly string[];
  /** Counts what is current, unless there are faults. */
  readonly summary: string;
  /** They read neither a view nor a table of a database, and keep the records that the cluster has lost. */
  readonly otherSinks: readonly string[];
  readonly sourceConfigs: ReadonlyMap<string, ConnectorConfig>;
}

interface Findings {
  readonly faults: string[];
  /** The sinks that were rewritten, compared or corrected. */
  readonly current: Set<string>;
}

const pollIntervalMs = 250;
/** A source begins to repair its tables within seconds. */
const repairStartMsMax = 30_000;

/** Rejects with `StartError` if a source does not run. */
export async function catchUp(kafka: Kafka, options: CatchUpOptions): Promise<CatchUpResult> {
  const { connectors, commandConfig, startMsMax, terminal } = options;
  const search = { options: { commandConfig }, terminal, startMsMax };
  await using ofWorker = await findServerInCluster(kafka, { ...search, kind: sidecarServerKinds.connect });
  await using ofSql = await findServerInCluster(kafka, { ...search, kind: sidecarServerKinds.sql });
  const worker = new ConnectRestClient(ofWorker.url, ofWorker.access);
  const sql = new SqlRestClient(ofSql.url, ofSql.access);
  const listed = await connectorsNamed(worker, connectors);
  const namesOf = (type: string): string[] => listed.flatMap(({ status }) => (status.type === type ? status.name : []));
  const [sources, sinks] = [namesOf("source"), namesOf("sink")];
  const databases: string[] = [];
  for (const name of sources) {
    await resume(worker, name, options);
    if (await waitForDatabase(worker, name, terminal)) databases.push(name);
  }
  for (const name of databases) await waitForRepair(worker, name, terminal);
  for (const name of sinks) await resume(worker, name, options);
  const objects = await listAllObjects(sql);
  const findings: Findings = { faults: [], current: new Set(options.corrected) };
  const doubted = sinks.filter((name) => !options.corrected.includes(name));
  try {
    terminal.writeMessage("Now: wait for the tables, the views and the outbox");
    await requireComplete(sql, sources, objects, options);
    for (const name of databases) await waitForOutbox(worker, name, options);
    for (const name of doubted) await rewriteViews(worker, name, findings, options);
    terminal.writeMessage("Now: wait for the sinks");
    const ofSinks = sinks.map((name) => ({ kind: "sink", name }) as const);
    await requireComplete(sql, [...sources, ...sinks], ofSinks, options);
    const copies = new Map<string, readonly TableCopies[]>();
    for (const name of databases) copies.set(name, await worker.request("GET", `${connectorPath(name)}/copies`));
    const derived = [...objects, ...[...copies.values()].flat()].flatMap(({ topic }) => topic ?? []);
    await continueIcebergTables(kafka, new Set(derived), options);
    for (const [source, tables] of copies) await compareSinks(worker, { source, tables, doubted }, findings, terminal);
  } catch (error) {
    if (!(error instanceof StartError)) throw error;
    findings.faults.push(error.message);
  }
  const { faults, current } = findings;
  const others = sinks.filter((name) => !current.has(name));
  const [tables, views] = ["table", "view"].map((kind) =>
    formatCount(objects.filter((each) => each.kind === kind).length, kind, "en"),
  );
  const ofSinks = formatCount(sinks.length - others.length, "sink", "en");
  const sourceConfigs = new Map<string, ConnectorConfig>();
  for (const name of sources) sourceConfigs.set(name, await worker.request("GET", `${connectorPath(name)}/config`));
  return {
    faults,
    summary: `${formatCount(sources.length, "source", "en")}, ${tables}, ${views} and ${ofSinks} are current.`,
    otherSinks: others,
    sourceConfigs,
  };
}

/** Resolves when the status is no longer that from before the request. */
async function resume(
  worker: ConnectRestClient,
  name: string,
  { terminal, startMsMax }: CatchUpOptions,
): Promise<void> {
  const stateOf = async () => (await connectorsNamed(worker, [name])).map(mostSevereConnectorState)[0];
  const earlier = await stateOf();
  terminal.writeMessage(`Now: resume the connector ${name}`);
  await worker.request("PUT", `${connectorPath(name)}/resume`);
  if (earlier === "FAILED") await worker.request("POST", `${connectorPath(name)}/restart?includeTasks=true`);
  // After a restart, a connector can fail again at once.
  const endMs = performance.now() + (earlier === "FAILED" ? 20 * pollIntervalMs : startMsMax);
  while (
    /PAUSED|STOPPED|UNASSIGNED/.test((await stateOf()) ?? "") ||
    (earlier === "FAILED" && (await stateOf()) === earlier)
  ) {
    if (performance.now() > endMs) return;
    await sleep(pollIntervalMs);
  }
}

/** Returns false for a source of another kind. A database that has discarded the changes since the backup is read again. */
async function waitForDatabase(worker: ConnectRestClient, name: string, terminal: Terminal): Promise<boolean> {
  try {
    if ((await waitForSnapshot(worker, name, terminal, { endsAtRetry: true })) !== undefined) return true;
  } catch (error) {
    if (error instanceof WorkerResponseError && error.reason === "no-database-source") return false;
    throw error instanceof StartError ? new StartError(`The source ${name} does not run. ${error.message}`) : error;
  }
  if (await hasProblem(worker, name, "slot-in-use")) {
    // The source would keep trying, and take the slot from the earlier machine when that reconnects.
    await worker.request("PUT", `${connectorPath(name)}/pause`);
    throw new StartError(
      `The source ${name} does not run, because its slot is in use. Switch the earlier machine off. Until you repeat this command, the source is paused.`,
    );
  }
  const reasons = (await connectorsNamed(worker, [name])).flatMap(connectorFailureReasons);
  throw new StartError(
    [`The source ${name} does not run.`, ...reasons.map((each) => each.split(/\n\s+at /)[0])].join(" "),
  );
}

async function hasProblem(worker: ConnectRestClient, name: string, wanted: ProblemCode): Promise<boolean> {
  const problems = await worker.request<readonly OwnedProblem[]>("GET", problemsPath);
  return problems.some(({ owner, code }) => owner.name === name && code === wanted);
}

/** A source that has restarted during its snapshots reads the tables once more. Readers fail until then, and do not wait. */
async function waitForRepair(worker: ConnectRestClient, name: string, terminal: Terminal): Promise<void> {
  for (const endMs = performance.now() + repairStartMsMax; performance.now() < endMs; await sleep(pollIntervalMs)) {
    if (!(await hasProblem(worker, name, "changes-missing"))) return;
    await waitForDatabase(worker, name, terminal);
  }
}

/** Resolves when all rows are delivered that were written before the call. */
async function waitForOutbox(worker: ConnectRestClient, name: string, { timeoutMs }: CatchUpOptions): Promise<void> {
  for (const startMs = performance.now(); ; await sleep(pollIntervalMs)) {
    const elapsedMs = performance.now() - startMs;
    const { waiting_ms: waitingMs } = await worker.request<SourceOutbox>("GET", `${connectorPath(name)}/outbox`);
    if (waitingMs === null || waitingMs < elapsedMs) return;
    if (elapsedMs > timeoutMs)
      throw new StartError(`The source ${name} has not delivered its outbox. See samsa health.`);
  }
}

const correctedHint = (sink: string): string => `Then add --corrected ${sink} to this command.`;
const extraRowsHint = (sink: string): string =>
  `Such a row is from a lost change, or from another program. Add --remove-extra-rows to remove them, which saves a copy in the topic ${removedRowsTopic}. Or remove the wrong ones yourself, and add --corrected ${sink}.`;

/** A restored view only writes its difference from the backup, but the target has the changes until the failure. */
async function rewriteViews(
  worker: ConnectRestClient,
  sink: string,
  { faults, current }: Findings,
  options: CatchUpOptions,
): Promise<void> {
  options.terminal.writeMessage(`Now: rewrite the views in the sink ${sink}, if it has some`);
  const views = await rewriteSink(worker, sink, { remove: options.removesExtraRows });
  for (const view of views) {
    current.add(sink);
    if ("refusal" in view) faults.push(`${describeRewrite(sink, view)} ${correctedHint(sink)}`);
    if ("extra" in view && view.extra > 0) faults.push(`${describeRewrite(sink, view)} ${extraRowsHint(sink)}`);
    // A later fault must not hide that rows were removed.
    if ("removed" in view && view.removed > 0) options.terminal.writeMessage(describeRewrite(sink, view));
  }
  if (views.length > 0) await resume(worker, sink, options);
}

interface CopiedTables {
  readonly source: string;
  readonly tables: readonly TableCopies[];
  /** The sinks to compare. */
  readonly doubted: readonly string[];
}

/**
 * A target can have a row that was written after the backup, and deleted while nothing ran. No topic has that row, so no
 * deletion reaches the target. A repair deletes the rows of other programs without a copy, so the user decides.
 */
async function compareSinks(
  worker: ConnectRestClient,
  { source, tables, doubted }: CopiedTables,
  { faults, current }: Findings,
  terminal: Terminal,
): Promise<void> {
  const sinksOf = new Map(
    tables.map(({ table, copies }) => [table, copies.map(({ name }) => name).filter((name) => doubted.includes(name))]),
  );
  const copied = tables.flatMap(({ table }) => (sinksOf.get(table)?.length ? table : []));
  if (copied.length === 0) return;
  terminal.writeMessage(`Now: compare the sinks with the database of ${source}`);
  const differences: string[] = [];
  for (const result of await verifyCopies(worker, source, { repair: false, tables: copied }, terminal)) {
    const { table, copy, state } = result;
    const details = describeCopyResult(result, "").join(" ");
    // A result without a copy is about all copies of the table.
    for (const sink of sinksOf.get(table)?.filter((name) => copy === "" || name === copy) ?? []) {
      current.add(sink);
      if (state === "different" || state === "failed") differences.push(`${table} differs in ${sink}: ${details}`);
      else if (state === "skipped" || hasUndecidedRows(result))
        faults.push(
          `The sink ${sink} can have rows of ${table} that were deleted while the machine was down, and cannot be compared. ${details} Remove such rows from its target yourself. ${correctedHint(sink)}`,
        );
    }
  }
  if (differences.length > 0)
    faults.push(...differences, `samsa connect verify ${source} --repair corrects the sinks.`);
}
