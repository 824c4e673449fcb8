/** `samsa connect repair`: makes a PostgreSQL source follow its database again, as after a reset. */
import { setTimeout as sleep } from "node:timers/promises";
import { type OwnedProblem, type ProblemCode, problemsPath } from "@samsa/health/problems";
import type { SourceRepairs, SourceSnapshots } from "@samsa/health/verification";
import type { Command } from "commander";
import { commandLinePrefix } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import { type DryRunOptions, dryRunNotice, dryRunOption } from "../cluster-command/dry-run.ts";
import { printResult } from "../terminal/output.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { type ConnectRestClient, connectorPath, type WorkerOpener } from "./connect-service.ts";
import { connectorFailureReasons, mostSevereConnectorState } from "./connector-state.ts";
import { connectorsNamed, waitForSnapshot } from "./snapshot-wait.ts";

interface Action {
  /** It continues the word "Would". */
  readonly text: string;
  readonly requests: readonly (readonly [method: string, path: string, body?: object])[];
}

/** A snapshot that begins with a truncate record ends these problems of a table. */
const outdatedCodes: readonly ProblemCode[] = ["rows-not-deleted", "rows-outdated", "changes-missing"];
const pollIntervalMs = 200;
const startPollsMax = 50;

export function defineRepairCommand(command: Command, terminal: Terminal, open: WorkerOpener): void {
  command
    .description("make a PostgreSQL source follow its database after a reset, and print the SQL that it may not run")
    .argument("<name>", "the name of the source")
    .addOption(dryRunOption())
    .action(async (name: string, { dryRun }: DryRunOptions, called: Command) => {
      await using worker = await open(called, terminal);
      const { options, service } = worker;
      const actions: string[] = [];
      const statements = await repairSource(service, name, {
        dryRun,
        announce(text) {
          actions.push(text);
          terminal.writeMessage(dryRun ? `Would ${text}.` : `${text[0]?.toUpperCase()}${text.slice(1)}.`);
        },
        started: () => requireSnapshot(service, name, terminal),
      });
      if (statements.length > 0)
        terminal.writeMessage(
          `The role of ${name} may not run these statements. Run them as a superuser, or as a role that owns the tables and the publication, and then ${commandLinePrefix()} connect repair ${name} again:`,
        );
      printResult(terminal, options, { actions, statements }, () => statements.map((each) => `${each}\n`).join(""));
      if (dryRun) terminal.writeMessage(dryRunNotice);
      else if (statements.length > 0) process.exitCode = 1;
      else terminal.writeMessage(`${name} follows its database.`);
    });
}

interface RepairOptions {
  readonly dryRun?: true | undefined;
  readonly announce?: (action: string) => void;
  /** Awaited before outdated tables are read again. By default it only checks that the source runs. */
  readonly started?: () => Promise<void>;
}

/** Returns the statements that the user must run first. Rejects with `StartError` if the source still fails. */
export async function repairSource(
  service: ConnectRestClient,
  name: string,
  { dryRun, announce, started }: RepairOptions = {},
): Promise<readonly string[]> {
  const perform = async (planned: readonly Action[]): Promise<void> => {
    for (const { text, requests } of planned) {
      announce?.(text);
      for (const [method, path, body] of dryRun ? [] : requests)
        await service.request(method, connectorPath(name) + path, body);
    }
  };
  const repairs = await service.request<SourceRepairs>("GET", `${connectorPath(name)}/repairs`);
  await perform(planStart(name, await stateOf(service, name), repairs));
  if (!dryRun && !repairs.is_blocked) await waitForStart(service, name);
  if (repairs.statements.length > 0) return repairs.statements;
  if (!dryRun) await (started ?? (() => requireRunning(service, name)))();
  await perform(await planSnapshots(service, name));
  return [];
}

async function stateOf(service: ConnectRestClient, name: string): Promise<string | undefined> {
  return (await connectorsNamed(service, [name])).map(mostSevereConnectorState)[0];
}

function planStart(name: string, state: string | undefined, repairs: SourceRepairs): Action[] {
  const { lost_position: reason, is_blocked: isBlocked } = repairs;
  const actions: Action[] = [];
  if (reason !== undefined)
    actions.push({
      text: `reset the offsets of ${name}, because ${reason.replace(/\.$/, "")}`,
      requests: [
        ["PUT", "/stop"],
        ["DELETE", "/offsets"],
      ],
    });
  if (isBlocked) return actions;
  if (reason !== undefined || state === "STOPPED" || state === "PAUSED")
    actions.push({ text: `resume ${name}`, requests: [["PUT", "/resume"]] });
  else if (state === "FAILED" || state === "RESTARTING")
    actions.push({ text: `restart ${name}`, requests: [["POST", "/restart?includeTasks=true"]] });
  return actions;
}

/** The status can still be that from before the request. */
async function waitForStart(service: ConnectRestClient, name: string): Promise<void> {
  for (let poll = 0; poll < startPollsMax && (await stateOf(service, name)) !== "RUNNING"; poll++)
    await sleep(pollIntervalMs);
}

async function requireSnapshot(service: ConnectRestClient, name: string, terminal: Terminal): Promise<void> {
  if ((await waitForSnapshot(service, name, terminal)) === undefined) await failWithReasons(service, name);
}

async function requireRunning(service: ConnectRestClient, name: string): Promise<void> {
  if ((await stateOf(service, name)) !== "RUNNING") await failWithReasons(service, name);
}

async function failWithReasons(service: ConnectRestClient, name: string): Promise<never> {
  const reasons = (await connectorsNamed(service, [name])).flatMap(connectorFailureReasons);
  throw new StartError([`${name} does not run.`, ...reasons].join(" "));
}

/** Without `profile=copy`, a source only reports the rows that its topics have kept. */
async function planSnapshots(service: ConnectRestClient, name: string): Promise<Action[]> {
  const problems = await service.request<readonly OwnedProblem[]>("GET", problemsPath);
  const outdated = problems.filter(({ owner, code }) => owner.name === name && outdatedCodes.includes(code));
  if (outdated.length === 0) return [];
  const { tables } = await service.request<SourceSnapshots>("GET", `${connectorPath(name)}/snapshots`);
  return tables
    .filter((table) => outdated.some(({ subject }) => subject === table || subject === ""))
    .map((table) => ({
      text: `request a snapshot of ${table}, which first empties its copies`,
      requests: [["POST", "/snapshots", { table }]],
    }));
}
