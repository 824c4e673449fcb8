/**
 * `samsa restore-machine`: restores a machine of `samsa setup` from a backup, or makes a new machine take its place.
 *
 *     plan ─▶ the service stops ─▶ the backup is copied ─▶ the service runs ─▶ keys ─▶ everything catches up ─▶ a backup
 *
 * `restored-data.ts` has the states from which a repeated command continues.
 */
import { execFile } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import type { Kafka } from "@samsa/client";
import { catchUp, type OpenBackup, openBackup } from "@samsa/commands/backup";
import { StartError } from "@samsa/commands/calling";
import { databaseVariable } from "@samsa/commands/deploy";
import { sidecarServerKinds, waitForServer } from "@samsa/commands/servers";
import { formatAddress, processTerminal as terminal } from "@samsa/commands/terminal";
import { isPortFree } from "@samsa/servers/free-ports";
import { writeCertificate } from "../security/secure-files.ts";
import { administrator, nodeUser } from "../security/secure-nodes.ts";
import { keepDatabaseUrl, keyFolderOf, writeApplicationKeys } from "../setup/application-keys.ts";
import { folderMachine, type Machine, type MachinePaths, openThisMachine } from "../setup/machine.ts";
import {
  dataDirectoryOf,
  hasNodeFiles,
  protectSettings,
  readBackupVariables,
  writeNodeFiles,
  writeUnits,
} from "../setup/machine-files.ts";
import {
  administratorFileOf,
  connectAsAdministrator,
  type MachineListeners,
  type NodeOptions,
  nodeRequestOf,
  readMachineListeners,
  startMsMax,
} from "../setup/machine-node.ts";
import {
  hasData,
  installStagedData,
  listReplacedFolders,
  type RestoreNote,
  readRestoreNote,
  removeRestoreNote,
  requireUsualDataDirectory,
  startStagingNode,
  writeRestoreNote,
} from "../setup/restored-data.ts";
import { type ApplicationKeyStates, applyKeyFiles, describeKeys, planKeys } from "../setup/restored-keys.ts";

export interface RestoreMachineOptions extends NodeOptions {
  readonly backup?: number;
  readonly replace?: true;
  readonly dryRun?: true;
  readonly corrected?: readonly string[];
  readonly removeExtraRows?: true;
  readonly timeout?: number;
  readonly root?: string;
}

interface CopyPlan {
  readonly backup: OpenBackup;
  readonly keys: ApplicationKeyStates;
  /** The folder for the data that the machine has now. */
  readonly aside: string;
  /** The bucket for the hourly backups, if the machine has no location for them yet. */
  readonly bucket: string | undefined;
}

const defaultTimeoutMs = 600_000;
const laterSteps = [
  "start the node, and resume its connectors. They use the databases of production, so the earlier machine must be off",
  "write the views into their sinks again, and look for rows there that the views lack",
  "wait until the tables, the views and the sinks are current",
  "continue the hourly backups",
];

/** Rejects with `StartError` or the client's error. */
export async function runRestoreMachineCommand(
  location: string | undefined,
  options: RestoreMachineOptions,
): Promise<void> {
  const machine = options.root === undefined ? openThisMachine() : folderMachine(resolve(options.root));
  const { paths } = machine;
  // The keys of a bucket, as the hourly backup gets them.
  for (const [name, value] of Object.entries(readBackupVariables(paths)))
    if (name.startsWith("AWS_")) process.env[name] ??= value;
  const unfinished = findUnfinishedRestore(paths, options);
  if (unfinished !== undefined) {
    printPlan(paths, unfinished.keys, [`continue the restore of ${unfinished.backup.title}, which is in place`]);
    return options.dryRun ? undefined : finish(machine, unfinished, options);
  }
  const plan = await planCopy(paths, location, options);
  printPlan(paths, plan.keys, describeCopy(paths, plan, options));
  if (hasData(paths) && !options.replace && !options.dryRun)
    throw new StartError(
      `Nothing was changed, because ${dataDirectoryOf(paths)} has data, which can be newer than the backup. To move that data aside, repeat this with --replace.`,
    );
  // The copy checks the backup too, but only after a working node has stopped.
  if (hasData(paths) || options.dryRun) await plan.backup.check();
  if (options.dryRun) return terminal.writeMessage("The backup is intact. Nothing was changed.");
  await finish(machine, await copy(machine, plan, options), options);
}

/** Once its backups have continued, a restore may be months ago, so --replace begins again. */
function findUnfinishedRestore(
  paths: MachinePaths,
  { backup, replace }: RestoreMachineOptions,
): RestoreNote | undefined {
  const note = hasData(paths) && hasNodeFiles(paths) ? readRestoreNote(paths) : undefined;
  if (note === undefined || (backup ?? note.backup.number) !== note.backup.number) return undefined;
  return replace && note.state === "running" ? undefined : note;
}

async function planCopy(
  paths: MachinePaths,
  location: string | undefined,
  options: RestoreMachineOptions,
): Promise<CopyPlan> {
  if (hasNodeFiles(paths)) {
    await readMachineListeners(paths, options);
    await requireUsualDataDirectory(paths);
  } else if (options.host === undefined)
    throw new StartError(
      `${paths.settings} has no settings. Copy that folder from the earlier machine, so that the keys stay valid. Or name this machine with --host, for new keys.`,
    );
  const hourly = readBackupVariables(paths).SAMSA_BACKUP;
  const backup = await openBackup(location ?? hourly ?? paths.backups, options.backup, terminal);
  return {
    backup,
    keys: planKeys(paths, backup.manifest),
    aside: join(paths.state, `replaced-${new Date().toISOString().replaceAll(/[:.]/g, "-")}`),
    bucket: hourly === undefined && location?.startsWith("s3://") ? location : undefined,
  };
}

function describeCopy(paths: MachinePaths, { backup, aside }: CopyPlan, options: RestoreMachineOptions): string[] {
  const replaced = listReplacedFolders(paths);
  return [
    hasNodeFiles(paths) ? "stop the node" : `create the settings and a new CA for ${nodeRequestOf(options).host}`,
    `restore ${backup.title}`,
    ...(replaced.length === 0 ? [] : [`move ${replaced.join(" and ")} to ${aside}`]),
  ];
}

function printPlan(paths: MachinePaths, keys: ApplicationKeyStates, steps: readonly string[]): void {
  const numbered = [...steps, ...laterSteps].map((step, at) => `${at + 1}. ${step}`);
  terminal.write(`Plan:\n${[...numbered, ...describeKeys(paths, keys)].map((line) => `  ${line}\n`).join("")}`);
}

/** Resolves when the backup is the machine's data. */
async function copy(machine: Machine, plan: CopyPlan, options: RestoreMachineOptions): Promise<RestoreNote> {
  const { paths } = machine;
  const { backup, keys } = plan;
  const applications = Object.keys(keys);
  await machine.addServiceUser();
  await prepareSettings(paths, applications, options);
  const { admin } = await readMachineListeners(paths, options);
  await writeUnits(paths, formatAddress(admin), plan.bucket);
  await machine.stopNode();
  if (!(await isPortFree("127.0.0.1", admin.port)))
    throw new StartError(`A program listens on the port ${admin.port}. Stop that node, and repeat this command.`);
  terminal.writeMessage(`Now: restore ${backup.title}`);
  let connectors: readonly string[];
  {
    await using _node = await startStagingNode(paths);
    await using kafka = await connectAsAdministrator(machine, admin);
    connectors = await backup.restoreInto(kafka);
    await applyKeyFiles(kafka.admin(), paths, applications);
  }
  const { title, manifest } = backup;
  const note: RestoreNote = { state: "copied", backup: { number: manifest.number, title }, connectors, keys };
  await installStagedData(paths, note, plan.aside);
  return note;
}

async function prepareSettings(
  paths: MachinePaths,
  applications: readonly string[],
  options: NodeOptions,
): Promise<void> {
  if (hasNodeFiles(paths)) {
    await protectSettings(paths);
    // The certificates in a saved copy of the folder can have expired.
    for (const name of [nodeUser, administrator]) await writeCertificate(paths.settings, name, []);
    return;
  }
  // A folder without files gets new keys, also if this command is interrupted before it has written them.
  for (const name of applications) await mkdir(keyFolderOf(paths, name), { recursive: true, mode: 0o700 });
  const warnings = await writeNodeFiles(paths, nodeRequestOf(options), { withoutStorage: true });
  for (const warning of warnings) terminal.writeMessage(warning);
}

async function finish(machine: Machine, note: RestoreNote, options: RestoreMachineOptions): Promise<void> {
  const { paths } = machine;
  const listeners = await readMachineListeners(paths, options);
  const { admin } = listeners;
  terminal.writeMessage("Now: start the node");
  await using _node = await machine.startNode(!(await isPortFree("127.0.0.1", admin.port)));
  await using kafka = await connectAsAdministrator(machine, admin);
  const withFiles = Object.keys(note.keys).filter((name) => existsSync(keyFolderOf(paths, name)));
  await writeKeys(kafka, paths, listeners, withFiles);
  const { timeout: timeoutMs = defaultTimeoutMs } = options;
  const request = {
    connectors: note.connectors,
    corrected: options.corrected ?? [],
    removesExtraRows: options.removeExtraRows === true,
    commandConfig: administratorFileOf(paths),
    startMsMax,
    timeoutMs,
    terminal,
  };
  const { faults, summary, otherSinks, sourceConfigs } = await catchUp(kafka, request).catch((error: unknown) => {
    throw error instanceof StartError ? unfinishedError([error.message], options) : error;
  });
  const notices = describeKeys(paths, note.keys);
  for (const name of withFiles)
    if (!(await keepDatabaseUrl(keyFolderOf(paths, name), sourceConfigs.get(name)?.url)))
      notices.push(
        `${databaseVariable} of ${name} differs from that of its source. Run its database.sql before you deploy.`,
      );
  // A view that had failed before the backup must not keep the machine without backups.
  await continueBackups(machine, formatAddress(admin));
  await writeRestoreNote(dataDirectoryOf(paths), { ...note, state: "running" });
  if (faults.length > 0) throw unfinishedError(faults, options);
  await removeRestoreNote(paths);
  if (otherSinks.length > 0)
    notices.push(
      `These sinks have all records of their topics, and keep those that were lost: ${otherSinks.join(", ")}.`,
    );
  const next = "Restart your application. Deploy once more if you have migrated or deployed since the backup.";
  const ofFolder = options.root === undefined ? [] : ["No unit was installed or started."];
  terminal.write(`${[`The machine is restored: ${summary}`, ...notices, next, ...ofFolder].join("\n")}\n`);
}

function unfinishedError(faults: readonly string[], { root }: RestoreMachineOptions): StartError {
  const state = root === undefined ? "The backup is in place, and the node runs" : "The backup is in place";
  return new StartError(
    `${faults.join("\n")}\n${state}, but not everything is current. Remove the cause, and repeat this command without --replace. A migration since the backup needs samsa deploy.`,
  );
}

async function writeKeys(
  kafka: Kafka,
  paths: MachinePaths,
  { users }: MachineListeners,
  applications: readonly string[],
): Promise<void> {
  const { url: sqlUrl } = await waitForServer(kafka, { kind: sidecarServerKinds.sql, startMsMax });
  const ca = readFileSync(join(paths.settings, "ca.pem"), "utf8");
  const address = { broker: formatAddress(users), sqlUrl, ca, isEncrypted: true };
  for (const application of applications) {
    const folder = keyFolderOf(paths, application);
    await writeApplicationKeys(kafka.admin(), { application, folder, address, database: undefined });
  }
}

/** The location refuses the backups of a new cluster until one is forced. */
async function continueBackups(machine: Machine, address: string): Promise<void> {
  const { paths } = machine;
  const { SAMSA_BACKUP: location = paths.backups } = readBackupVariables(paths);
  terminal.writeMessage(`Now: take a backup in ${location}`);
  const [, program = ""] = process.argv;
  const cluster = ["--bootstrap-server", address, "--command-config", administratorFileOf(paths)];
  // This backup deletes no older one. Whether the files of Iceberg tables are safe is a matter of the hourly ones.
  const options = ["--force", "--without-tables"];
  try {
    await promisify(execFile)(process.execPath, [program, "backup", location, ...options, ...cluster]);
  } catch (error) {
    const { stderr = "" } = error as { readonly stderr?: string };
    throw new StartError(`The node is restored, but its backup has failed: ${stderr.trim()}\nRepeat this command.`);
  } finally {
    if (existsSync(location)) await machine.giveToService(location);
  }
}
