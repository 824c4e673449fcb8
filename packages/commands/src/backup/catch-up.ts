/**
 * Brings the connectors, tables and views of a restored cluster up to date:
 *
 *     sources resume ─▶ their snapshots ─▶ sinks resume ─▶ tables, views and sinks ─▶ outboxes ─▶ sinks are compared
 *
 * Invariant: no sink writes before all sources run. A source does not run while another cluster reads its replication slot.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Kafka } from "@samsa/client";
import { formatCount } from "@samsa/health";
import { type OwnedProblem, problemsPath } from "@samsa/health/problems";
import { describeCopyResult, type SourceOutbox, type TableCopies } from "@samsa/health/verification";
import { StartError } from "../calling/start-error.ts";
import {
  type ConnectorConfig,
  ConnectRestClient,
  connectorPath,
  WorkerResponseError,
} from "../connect/connect-service.ts";
import { connectorFailureReasons, mostSevereConnectorState } from "../connect/connector-state.ts";
import { connectorsNamed, waitForSnapshot } from "../connect/snapshot-wait.ts";
import { verifyCopies } from "../connect/verify.ts";
import { listAllObjects, requireComplete } from "../deploy/deployed-objects.ts";
import { findServerInCluster, sidecarServerKinds } from "../servers/find-server.ts";
import { SqlRestClient } from "../sql-prompt/sql-service.ts";
import type { Terminal } from "../terminal/terminal.ts";

export interface CatchUpOptions {
  /** The connectors that were running at the time of the backup. The others stay as they are. */
  readonly connectors: readonly string[];
  readonly commandConfig: string;
  readonly startMsMax: number;
  /** For each wait after the snapshots, which take as long as they need. */
  readonly timeoutMs: number;
  readonly terminal: Terminal;
}

export interface CatchUpResult {
  /** Why something is not current. */
  readonly faults: readonly string[];
  /** Counts what is current, unless there are faults. A sink only counts if it was compared. */
  readonly summary: string;
  /** The sinks whose targets could not be compared with a database. */
  readonly uncomparedSinks: readonly string[];
  readonly sourceConfigs: ReadonlyMap<string, ConnectorConfig>;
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
  terminal.writeMessage("Now: wait for the tables, the views, the sinks and the outbox");
  const objects = [...(await listAllObjects(sql)), ...sinks.map((name) => ({ kind: "sink", name }) as const)];
  const faults: string[] = [];
  const compared = new Set<string>();
  try {
    await requireComplete(sql, [...sources, ...sinks], objects, options);
    for (const name of databases) await waitForOutbox(worker, name, options);
    for (const name of databases) faults.push(...(await compareSinks(worker, name, compared, terminal)));
  } catch (error) {
    if (!(error instanceof StartError)) throw error;
    faults.push(error.message);
  }
  const current = objects.filter(({ kind, name }) => kind !== "sink" || compared.has(name));
  const [tables, views, ofSinks] = ["table", "view", "sink"].map((kind) =>
    formatCount(current.filter((each) => each.kind === kind).length, kind, "en"),
  );
  const sourceConfigs = new Map<string, ConnectorConfig>();
  for (const name of sources) sourceConfigs.set(name, await worker.request("GET", `${connectorPath(name)}/config`));
  return {
    faults,
    summary: `${formatCount(sources.length, "source", "en")}, ${tables}, ${views} and ${ofSinks} are current.`,
    uncomparedSinks: sinks.filter((name) => !compared.has(name)),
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
    if (error instanceof WorkerResponseError && error.message.endsWith("not the source of a database.")) return false;
    throw error instanceof StartError ? new StartError(`The source ${name} does not run. ${error.message}`) : error;
  }
  const reasons = (await connectorsNamed(worker, [name])).flatMap(connectorFailureReasons);
  if (reasons.some((each) => /the replication slot \S+ is in use/.test(each))) {
    // The source would keep trying, and take the slot from the earlier machine when that reconnects.
    await worker.request("PUT", `${connectorPath(name)}/pause`);
    throw new StartError(
      `The source ${name} does not run, because its slot is in use. Switch the earlier machine off. Until you repeat this command, the source is paused.`,
    );
  }
  throw new StartError(
    [`The source ${name} does not run.`, ...reasons.map((each) => each.split(/\n\s+at /)[0])].join(" "),
  );
}

/** A source that has restarted during its snapshots reads the tables once more. Readers fail until then, and do not wait. */
async function waitForRepair(worker: ConnectRestClient, name: string, terminal: Terminal): Promise<void> {
  for (const endMs = performance.now() + repairStartMsMax; performance.now() < endMs; await sleep(pollIntervalMs)) {
    const problems = await worker.request<readonly OwnedProblem[]>("GET", problemsPath);
    if (!problems.some(({ owner, code }) => owner.name === name && code === "changes-missing")) return;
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

/**
 * A target can have a row that was written after the backup, and deleted while nothing ran. No topic has that row, so no
 * deletion reaches the target. A repair would also delete the rows of other programs, so the user decides.
 */
async function compareSinks(
  worker: ConnectRestClient,
  source: string,
  compared: Set<string>,
  terminal: Terminal,
): Promise<string[]> {
  const all = await worker.request<readonly TableCopies[]>("GET", `${connectorPath(source)}/copies`);
  const tables = all.filter(({ copies }) => copies.length > 0).map(({ table }) => table);
  if (tables.length === 0) return [];
  terminal.writeMessage(`Now: compare the sinks with the database of ${source}`);
  const results = await verifyCopies(worker, source, { repair: false, tables }, terminal);
  const undecided = results.filter(({ state }) => state === "skipped" || state === "not compared");
  for (const { copy } of results) if (!undecided.some((each) => each.copy === copy)) compared.add(copy);
  const differences = results
    .filter(({ state }) => state === "different" || state === "failed")
    .map((each) => `${each.table} differs in ${each.copy}: ${describeCopyResult(each, "").join(" ")}`);
  return differences.length === 0
    ? []
    : [...differences, `samsa connect verify ${source} --repair corrects the sinks.`];
}
