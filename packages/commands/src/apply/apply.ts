/** `samsa apply`: makes topics, ACLs and quotas match a file, after showing the plan. `--export` writes the file. */
import { readFileSync, statSync, writeFileSync } from "node:fs";
import { type Admin, KafkaError } from "@samsa/client";
import { decodeTextLeniently, withPlainSpaces } from "@samsa/env";
import { type Command, Option } from "commander";
import { resolveFromCallerDirectory } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import { setUsage } from "../calling/usage.ts";
import { addClusterOptions, addOutputOptions, type ClusterOptions, withKafka } from "../cluster-command/connection.ts";
import { promptForConfirmation } from "../terminal/confirm.ts";
import { printResult } from "../terminal/output.ts";
import { escapeControlCharacters } from "../terminal/readable.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { type PlannedChange, planClusterChanges } from "./apply-plan.ts";
import { sendBatch, splitIntoBatches } from "./change-requests.ts";
import { parseClusterSpecFile } from "./cluster-file.ts";
import { exportCluster } from "./export-cluster.ts";
import type { YamlLineError } from "./yaml-reader.ts";

interface ApplyOptions extends ClusterOptions {
  readonly yes?: true;
  readonly dryRun?: true;
  readonly export?: true;
  readonly moveKeys?: true;
}

const fileBytesMax = 16 * 1024 * 1024;
const signs = { create: "+", change: "~", delete: "-" };

export function defineCommand(command: Command, terminal: Terminal): void {
  command
    .argument("[file]", "a YAML file with topics, acls and quotas")
    .option("--yes", "apply the plan without a confirmation; with --export, replace an existing file")
    .option("--dry-run", "only show the plan")
    .option("--move-keys", "add partitions to compacted topics too, although old and deleted rows can come back")
    .addOption(
      new Option("--export", "write the file from the cluster; without a file, print it").conflicts([
        "dryRun",
        "json",
        "moveKeys",
      ]),
    );
  addClusterOptions(command);
  addOutputOptions(command);
  setUsage(command, { example: "samsa apply cluster.yaml --yes", changes: (options) => !options.export });
  command.action(async (path: string | undefined, options: ApplyOptions) => {
    if (options.export) return exportTo(terminal, path, options);
    if (path === undefined) throw new StartError("Missing file. Usage: samsa apply FILE, or samsa apply FILE --export");
    const file = parseClusterSpecFile(readText(path));
    let isReported = false;
    await withKafka(options, async (kafka) => {
      const { changes, errors } = await planClusterChanges(kafka.admin(), file, options);
      isReported = true;
      if (errors.length > 0) return reportErrors(terminal, path, errors, options);
      await apply(terminal, kafka.admin(), changes, options);
    }).catch((error: unknown) => {
      // The file's own errors can be corrected without a cluster.
      if (!isReported && file.errors.length > 0) reportErrors(terminal, path, file.errors, options);
      throw error;
    });
  });
}

function readText(path: string): string {
  const absolute = resolveFromCallerDirectory(path);
  const status = statSync(absolute, { throwIfNoEntry: false });
  if (status === undefined || status.isDirectory()) throw new StartError(`${path} is not a file.`);
  if (status.size > fileBytesMax) throw new StartError(`${path} is larger than ${fileBytesMax} bytes.`);
  const { text, isValid } = decodeTextLeniently(readFileSync(absolute));
  if (isValid) return withPlainSpaces(text);
  const line = text.slice(0, text.indexOf("\ufffd")).split("\n").length;
  throw new StartError(`${path}:${line}: The text is not valid UTF-8. Save the file as UTF-8.`);
}

function reportErrors(terminal: Terminal, path: string, errors: readonly YamlLineError[], options: ApplyOptions): void {
  const sorted = errors.toSorted((a, b) => a.line - b.line);
  printResult(terminal, options, { changes: [], appliedCount: 0, errors: sorted }, () => "");
  for (const { line, message } of sorted) terminal.writeError(`${path}:${line}: ${escapeControlCharacters(message)}`);
  terminal.writeError("Nothing was changed.");
}

async function apply(
  terminal: Terminal,
  admin: Admin,
  changes: readonly PlannedChange[],
  options: ApplyOptions,
): Promise<void> {
  const plan = changes.flatMap(({ action, type, name, details, warnings }) =>
    [`${signs[action]} ${type} ${name}`, ...[...details, ...warnings].map((line) => `    ${line}`)].map(
      escapeControlCharacters,
    ),
  );
  if (!options.json) terminal.write(`${plan.join("\n") || "The cluster matches the file."}\n`);
  else if (terminal.isTyped && !options.yes) for (const line of plan) terminal.writeMessage(line);
  const errors: YamlLineError[] = [];
  const applied = new Set<PlannedChange>();
  let shownChanges = changes;
  if (changes.length > 0 && !options.dryRun) {
    const isConfirmed = options.yes ?? (await promptForConfirmation(terminal, "Apply these changes?"));
    if (!isConfirmed) terminal.writeError(`Nothing was changed.${terminal.isTyped ? "" : " --yes applies the plan."}`);
    for (const batch of isConfirmed ? splitIntoBatches(changes) : []) {
      const refusals = await sendBatch(admin, batch, { validateOnly: false }).catch((error: unknown) => {
        if (!KafkaError.is(error)) throw error;
        return batch.map((change) => ({ change, error }));
      });
      for (const change of batch) applied.add(change);
      for (const { change } of refusals) applied.delete(change);
      if (refusals[0] === undefined) continue;
      const { change, error } = refusals[0];
      // Scripts read the first `appliedCount` changes as applied, and the next one as failed.
      shownChanges = [...new Set([...applied, change, ...changes])];
      errors.push({ line: change.line, message: error.message });
      terminal.writeError(
        `Line ${change.line}: ${error.message}\nStopped after ${applied.size} of ${changes.length} changes.`,
      );
      break;
    }
  }
  const appliedCount = applied.size;
  const isDone = appliedCount > 0 && errors.length === 0;
  printResult(
    terminal,
    options,
    { changes: shownChanges.map(({ request: _, ...shown }) => shown), appliedCount, errors },
    () => (isDone ? `Changes applied: ${appliedCount}.\n` : ""),
  );
}

async function exportTo(terminal: Terminal, path: string | undefined, options: ApplyOptions): Promise<void> {
  const text = await withKafka(options, (kafka) =>
    exportCluster(kafka.admin(), (message) => terminal.writeMessage(message)),
  );
  if (path === undefined) return terminal.write(text);
  const absolute = resolveFromCallerDirectory(path);
  if (!options.yes && statSync(absolute, { throwIfNoEntry: false }) !== undefined)
    throw new StartError(`${path} already exists. Add --yes to overwrite it; its comments will be lost.`);
  writeFileSync(absolute, text);
  terminal.writeMessage(`Exported to ${path}.`);
}
