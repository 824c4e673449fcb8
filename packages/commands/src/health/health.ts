/** `samsa health`: prints the findings of a cluster, each with its cause and a command. */
import { type Kafka, KafkaError } from "@samsa/client";
import { shellQuote } from "@samsa/env/platform";
import {
  checkHealth,
  findingCodes,
  type HealthFinding,
  isActionableFinding,
  readClusterState,
  unreachableClusterFinding,
  withoutRepeatedNotices,
} from "@samsa/health";
import { isLocalCommand } from "@samsa/health/finding-command";
import { compareSeverities } from "@samsa/health/problems";
import { type Command, InvalidArgumentError } from "commander";
import { commandLinePrefix } from "../calling/invocation.ts";
import { findMostSimilarName } from "../calling/nearest-key.ts";
import { StartError } from "../calling/start-error.ts";
import { setUsage } from "../calling/usage.ts";
import { addClusterOptions, addOutputOptions, openKafka, parseWholeNumber } from "../cluster-command/connection.ts";
import { parseNumberList } from "../cluster-command/partition-names.ts";
import { printResult } from "../terminal/output.ts";
import { escapeControlCharacters } from "../terminal/readable.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { defineAcknowledge } from "./acknowledge.ts";
import { checkNodesCanStop, type NodeStopCheckOptions } from "./health-without.ts";
import { findConsoleUrl, manualLinkOf } from "./manual-link.ts";
import { readServerWorkloads } from "./server-workloads.ts";

interface HealthOptions extends NodeStopCheckOptions {
  readonly without?: readonly number[];
  readonly ignore?: readonly string[];
  readonly failOn?: readonly string[];
}

/** The share of `--timeout` after which a node that does not respond counts as down. */
const nodeTimeoutShare = 1 / 6;

export function defineCommand(command: Command, terminal: Terminal): void {
  command
    .option("--without <ids>", "check only whether these nodes may stop now, such as 2 or 2,5", parseNodeIds)
    .option("--erase", "with --without: check that no partition and no quorum is lost with their disks")
    .option("--wait [seconds]", "with --without: wait until they may, or at most this long", parseWholeNumber)
    .option("--ignore <codes>", "leave out findings with these codes, such as single-replicas", parseFindingCodes)
    .option("--fail-on <codes>", "count notices with these codes as warnings, such as view-stale", parseFindingCodes);
  addClusterOptions(command);
  addOutputOptions(command);
  defineAcknowledge(command, terminal);
  setUsage(command, { example: "samsa health --ignore single-replicas" });
  command.action(async (options: HealthOptions) => {
    const { without, wait, ignore, failOn, timeout = 0 } = options;
    if (wait !== undefined && without === undefined) throw new StartError("--wait requires --without.");
    if (options.erase && without === undefined) throw new StartError("--erase requires --without.");
    if (ignore !== undefined && without !== undefined) throw new StartError("--ignore cannot be used with --without.");
    if (failOn !== undefined && without !== undefined) throw new StartError("--fail-on cannot be used with --without.");
    const nodeTimeoutMs = timeout * nodeTimeoutShare;
    await using kafka = await openKafka(options);
    if (without !== undefined) return await checkNodesCanStop(terminal, kafka, without, { ...options, nodeTimeoutMs });
    const { clusterId, consoleUrl, findings: all } = await findingsOf(terminal, kafka, { ...options, nodeTimeoutMs });
    const connection = connectionArguments(command, options);
    const findings = all
      .filter(({ code }) => ignore?.includes(code) !== true)
      .map(
        (each): HealthFinding =>
          each.severity === "notice" && failOn?.includes(each.code) ? { ...each, severity: "warning" } : each,
      )
      .sort(compareSeverities)
      .map((each) => runnable(each, connection));
    const count = findings.filter(isActionableFinding).length;
    const summary = count === 0 ? "The cluster is healthy.\n" : "";
    printResult(
      terminal,
      options,
      { ok: count === 0, clusterId, findings },
      () =>
        withoutRepeatedNotices(findings)
          .map((each) => textOf(each, consoleUrl))
          .join("") + summary,
    );
    if (count > 0) terminal.writeError(count === 1 ? "1 finding needs action." : `${count} findings need action.`);
  });
}

async function findingsOf(terminal: Terminal, kafka: Kafka, options: HealthOptions & { nodeTimeoutMs: number }) {
  try {
    await kafka.connect();
    const state = await readClusterState(kafka, options);
    const workloads = await readServerWorkloads(kafka, state, { terminal, options });
    const findings = checkHealth(state, workloads);
    return { clusterId: state.clusterId, consoleUrl: await findConsoleUrl(kafka, state), findings };
  } catch (error) {
    if (!KafkaError.is(error)) throw error;
    return { clusterId: null, findings: [unreachableClusterFinding(error)] };
  }
}

function connectionArguments(command: Command, { bootstrapServer, commandConfig }: HealthOptions): string {
  const isDefault = command.getOptionValueSource("bootstrapServer") === "default";
  const brokers = isDefault ? "" : ` --bootstrap-server ${shellQuote(bootstrapServer)}`;
  return commandConfig === undefined ? brokers : `${brokers} --command-config ${shellQuote(commandConfig)}`;
}

/** The command can be copied as it is. */
function runnable(finding: HealthFinding, connection: string): HealthFinding {
  const { command } = finding;
  if (command === null) return finding;
  const words = command.slice("samsa ".length);
  return { ...finding, command: `${commandLinePrefix()} ${words}${isLocalCommand(command) ? "" : connection}` };
}

function textOf({ severity, code, cause, advice, command }: HealthFinding, consoleUrl: string | undefined): string {
  return `${severity.toUpperCase()} ${code}\n  ${cause.split("\n").map(escapeControlCharacters).join("\n  ")}\n  ${advice}\n${command === null ? "" : `    ${command}\n`}  See ${manualLinkOf(code, consoleUrl)}\n\n`;
}

function parseNodeIds(text: string, previous: readonly number[] = []): number[] {
  const ids = parseNumberList(text);
  if (ids === undefined) throw new InvalidArgumentError("Expected node ids such as 2 or 2,5.");
  return [...previous, ...ids];
}

function parseFindingCodes(text: string, previous: readonly string[] = []): string[] {
  const codes = text.split(",").map((code) => code.trim());
  const unknown = codes.find((code) => !findingCodes.some((known) => known === code));
  if (unknown === undefined) return [...previous, ...codes];
  const nearest = findMostSimilarName(unknown, findingCodes);
  throw new InvalidArgumentError(
    `Unknown code ${unknown}${nearest === undefined ? "." : `; did you mean ${nearest}?`}`,
  );
}
