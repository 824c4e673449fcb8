/**
 * `samsa deploy`: makes a cluster run what an application's description says.
 *
 *     plan ─▶ topics ─▶ statements ─▶ sinks that are no longer described ─▶ every table, view and sink is complete
 *
 * Nothing is kept about a run, so one that was interrupted is continued by the next.
 */
import { existsSync } from "node:fs";
import { hasClusterPermission } from "@samsa/client/internals";
import { formatCount } from "@samsa/health";
import type { Command } from "commander";
import { commandLinePrefix, resolveFromCallerDirectory } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import { setUsage } from "../calling/usage.ts";
import { parseWholeNumber } from "../cluster-command/connection.ts";
import { readTextFile } from "../properties/file-text.ts";
import type { ServerOptions } from "../servers/find-server.ts";
import { addSqlServerOptions } from "../sql/sql-server.ts";
import { printResult } from "../terminal/output.ts";
import { escapeControlCharacters } from "../terminal/readable.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { applyDescription } from "./apply-description.ts";
import { type DeployTarget, deployUrlVariable, openDeployTarget } from "./deploy-target.ts";
import { dropSink, findFormerSinks, listDescribedObjects, requireComplete } from "./deployed-objects.ts";
import { planTopics, readTopicsFile, sendTopicChanges, type TopicsPlan } from "./described-topics.ts";
import {
  type Description,
  descriptionFile,
  editText,
  parseDescription,
  sourceDefaultEdits,
  topicsFile,
  variableEdits,
} from "./description.ts";

interface DeployOptions extends ServerOptions {
  readonly key?: string;
  readonly url?: string;
  readonly dryRun?: true;
  readonly drop?: true;
  readonly json?: true;
  readonly timeout: number;
}

interface Deploy extends DeployTarget {
  readonly description: Description;
  /** The text of the description, with its secrets. */
  readonly ksql: string;
  readonly options: DeployOptions;
  readonly terminal: Terminal;
}

interface Change {
  readonly action: string;
  readonly kind: string;
  readonly name: string;
  readonly details?: readonly string[];
}

interface Plan {
  readonly changes: readonly Change[];
  readonly topics: TopicsPlan["changes"];
  readonly formerSinks: readonly string[];
}

const defaultTimeoutMs = 600_000;

/** `parseVariables` reads the text of a .env file. */
export function defineDeployCommand(
  command: Command,
  terminal: Terminal,
  parseVariables: (text: string) => Record<string, string>,
): void {
  command.option("--key <file>", `a file with ${deployUrlVariable} and other variables, as samsa setup writes it`);
  addSqlServerOptions(command)
    .option("--dry-run", "only check the description, and show the plan")
    .option(
      "--drop",
      "also drop the views, tables and sinks that the description lacks, and allow changes of topics that delete records",
    )
    .option(
      "--timeout <ms>",
      "how long tables, views and sinks may need to catch up at the end",
      parseWholeNumber,
      defaultTimeoutMs,
    )
    .option("--json", "print the plan and the result as JSON");
  setUsage(command, { example: "samsa deploy --key deploy.env", changes: true });
  command.action(async (options: DeployOptions) => {
    const variables = { ...process.env, ...(options.key !== undefined && parseVariables(readTextFile(options.key))) };
    const lookUp = (name: string): string | undefined => variables[name];
    const description = readDescription();
    const ksql = editText(description.text, [
      ...variableEdits(description.statements, lookUp),
      ...sourceDefaultEdits(description),
    ]);
    await using target = await openDeployTarget(options, lookUp, terminal);
    await run({ ...target, description, ksql, options, terminal });
  });
}

function readDescription(): Description {
  if (existsSync(resolveFromCallerDirectory(descriptionFile))) return parseDescription(readTextFile(descriptionFile));
  throw new StartError(
    `This directory has no ${descriptionFile}. Run this in your project's directory, where ${commandLinePrefix()} dev without a URL writes the first version.`,
  );
}

async function run(deploy: Deploy): Promise<void> {
  const { sql, description, options, terminal } = deploy;
  const { name } = description;
  const { dryRun = false } = options;
  if (!(await sql.hasPostgresqlDialect()))
    throw new StartError(`${sql.address} is no SQL server of Samsa, which this command needs.`);
  const plan = await makePlan(deploy);
  const { changes } = plan;
  if (!options.json) terminal.write(`Plan for ${name} at ${sql.address}:\n${formatChanges(changes)}`);
  if (dryRun) return printResult(terminal, options, { name, dryRun, changes }, () => "");
  await carryOut(deploy, plan);
  const complete = await listDescribedObjects(sql, description);
  await requireComplete(sql, [name, ...description.sinks], complete, { timeoutMs: options.timeout, terminal });
  const [tables, views, sinks] = ["table", "view", "sink"].map((kind) =>
    formatCount(complete.filter((each) => each.kind === kind).length, kind, "en"),
  );
  const summary = `${name} is deployed: ${tables}, ${views} and ${sinks} are complete.\n`;
  printResult(terminal, options, { name, dryRun, changes, complete }, () => summary);
}

async function makePlan(deploy: Deploy): Promise<Plan> {
  const { sql, ksql, description, options, terminal } = deploy;
  const { drop = false } = options;
  const topics = await planDescribedTopics(deploy);
  const changes: Change[] = topics.map(({ action, type, name, details, warnings }) => ({
    action,
    kind: type,
    name,
    details: [...details, ...warnings],
  }));
  const warnings: string[] = [];
  const printWarnings = (): void => {
    for (const warning of warnings) terminal.writeMessage(`Warning: ${warning}`);
  };
  try {
    for await (const event of applyDescription(sql, { ksql, dryRun: true, drop }))
      if ("change" in event) changes.push(event.change);
      else if ("warning" in event) warnings.push(event.warning);
  } catch (error) {
    printWarnings();
    throw error;
  }
  // The run itself repeats them.
  if (options.dryRun) printWarnings();
  const isFirst = changes.some(
    ({ action, kind, name }) => action === "create" && kind === "connector" && name === description.name,
  );
  const formerSinks = isFirst ? [] : await findFormerSinks(sql, description);
  for (const name of formerSinks)
    if (drop) changes.push({ action: "drop", kind: "connector", name });
    else
      terminal.writeMessage(
        `Warning: The sink ${name} still runs, but ${descriptionFile} lacks it. --drop removes it.`,
      );
  return { changes, topics, formerSinks: drop ? formerSinks : [] };
}

async function planDescribedTopics({ kafka, options, terminal }: Deploy): Promise<TopicsPlan["changes"]> {
  const text = readTopicsFile();
  if (text === undefined) return [];
  const { changes, hasUnplanned } = await planTopics(kafka.admin(), text, await hasClusterPermission(kafka, "ALTER"));
  if (hasUnplanned)
    terminal.writeMessage(
      `Warning: This key cannot see or change the ACLs and quotas of ${topicsFile}. An administrator applies them: samsa apply ${topicsFile}`,
    );
  const risky = changes.find(({ warnings }) => warnings.length > 0);
  if (risky !== undefined && !options.drop)
    throw new StartError(
      `${topicsFile}:${risky.line}: The change of ${risky.name} needs --drop. ${risky.warnings.join("; ")}\nNothing was changed.`,
    );
  return changes;
}

async function carryOut({ sql, kafka, ksql, options, terminal }: Deploy, { topics, formerSinks }: Plan): Promise<void> {
  await sendTopicChanges(kafka.admin(), topics);
  for await (const event of applyDescription(sql, { ksql, drop: options.drop ?? false }))
    if ("change" in event) terminal.writeMessage(`Now: ${formatChange(event.change)}`);
    else terminal.writeMessage("warning" in event ? `Warning: ${event.warning}` : event.progress);
  for (const name of formerSinks) await dropSink(sql, name);
}

const formatChange = ({ action, kind, name }: Change): string => escapeControlCharacters(`${action} ${kind} ${name}`);

function formatChanges(changes: readonly Change[]): string {
  const lines = changes.flatMap((change) => [
    `  ${formatChange(change)}\n`,
    ...(change.details ?? []).map((detail) => `      ${escapeControlCharacters(detail)}\n`),
  ]);
  return lines.join("") || "  Nothing to change.\n";
}
