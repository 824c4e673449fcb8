/**
 * The data directory of a machine during its restore.
 *
 *     no data, or other data ─▶ "copied": the backup is in place ─▶ "running": connectors and backups continue ─▶ no note
 *
 * The backup is written into a folder of its own, which gets a note and is then renamed. So the service never starts with
 * a part of a backup, and the note tells a repeated command where it continues.
 *
 * Invariant: only that folder is ever deleted. The data that a backup replaces is moved aside.
 */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { mkdir, rename, rm } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { createNode } from "@samsa/broker";
import { StartError } from "@samsa/commands/calling";
import { createRealWorld, silentLogger } from "@samsa/env";
import { type BrokerConfig, configuredLogDirectories } from "@samsa/metadata/configuration";
import { SidecarServers } from "@samsa/servers";
import { resolveMachineName } from "@samsa/servers/machine-name";
import { buildNodeConfig, metadataLogDirectory } from "../settings/node-config.ts";
import { readServerProperties } from "../settings/read-server-properties.ts";
import { explainStartFailures } from "../start/start-failure.ts";
import { prepareLogDirectories } from "../storage/prepare-directories.ts";
import type { MachinePaths } from "./machine.ts";
import { dataDirectoryOf } from "./machine-files.ts";
import { settingsFileOf, usersListener } from "./machine-node.ts";
import type { ApplicationKeyStates } from "./restored-keys.ts";

export interface RestoreNote {
  readonly state: "copied" | "running";
  readonly backup: { readonly number: number; readonly title: string };
  /** The connectors that were running at the time of the backup. */
  readonly connectors: readonly string[];
  readonly keys: ApplicationKeyStates;
}

/** A log directory may only have further files if they are hidden. */
const noteFile = ".samsa_restore.json";
/** The state of SQL is ahead of the backup, so it goes with the data. */
const replacedFolders = ["samsa-sql", "data"];

const stagedDataOf = ({ state }: MachinePaths): string => join(state, "restoring", "data");
const openWorld = () => createRealWorld({ logger: silentLogger });

export function readRestoreNote(paths: MachinePaths): RestoreNote | undefined {
  const file = join(dataDirectoryOf(paths), noteFile);
  return existsSync(file) ? (JSON.parse(readFileSync(file, "utf8")) as RestoreNote) : undefined;
}

export function writeRestoreNote(directory: string, note: RestoreNote): Promise<void> {
  return openWorld().files.replace(join(directory, noteFile), JSON.stringify(note));
}

export function removeRestoreNote(paths: MachinePaths): Promise<void> {
  return rm(join(dataDirectoryOf(paths), noteFile));
}

/** `rm data/*` leaves the hidden files. */
export function hasData(paths: MachinePaths): boolean {
  const directory = dataDirectoryOf(paths);
  return existsSync(directory) && readdirSync(directory).some((name) => !name.startsWith("."));
}

/** Rejects with `StartError` unless a rename can put a backup where the settings expect the data. */
export async function requireUsualDataDirectory(paths: MachinePaths): Promise<void> {
  const data = dataDirectoryOf(paths);
  const { config } = await readServerProperties(settingsFileOf(paths));
  const configured = [...configuredLogDirectories(config), metadataLogDirectory(config)];
  if (
    configured.some((each) => resolve(each) !== data) ||
    (existsSync(data) && statSync(data).dev !== statSync(paths.state).dev)
  )
    throw new StartError(
      `This command needs all data in ${data}, on the disk of ${paths.state}, and the settings name ${[...new Set(configured)].join(" and ")}. For other directories, use samsa restore.`,
    );
}

/**
 * Starts the machine's broker in this process, on a new directory. It has no servers, which would create their topics, and
 * no listener for passwords, so that applications stay away. Rejects with `StartError`.
 */
export async function startStagingNode(paths: MachinePaths): Promise<AsyncDisposable> {
  const directory = stagedDataOf(paths);
  await rm(dirname(directory), { recursive: true, force: true });
  await mkdir(dirname(directory), { recursive: true, mode: 0o700 });
  const file = settingsFileOf(paths);
  const withoutUsers = (usual: BrokerConfig): string[] =>
    ["listeners", "advertised.listeners"].flatMap((key) => {
      const listeners = usual.texts.get(key)?.split(",");
      return listeners ? `${key}=${listeners.filter((each) => !each.trim().startsWith(`${usersListener}:`))}` : [];
    });
  const overrides = [...withoutUsers((await readServerProperties(file)).config), `log.dirs=${directory}`];
  const { config } = await readServerProperties(file, [...overrides, `metadata.log.dir=${directory}`]);
  const world = openWorld();
  const howToSet = (setting: string): string => `${setting} in ${file}`;
  const { tablesLocation } = new SidecarServers({
    world,
    config,
    log: undefined,
    requested: [],
    folder: paths.state,
    howToSet,
  });
  const node = await explainStartFailures(world, config, async () => {
    await prepareLogDirectories(world, config, { formatEmpty: true, configFile: file });
    const created = await createNode(world, buildNodeConfig(config, await resolveMachineName(config), tablesLocation));
    await created.start();
    return created;
  });
  return { [Symbol.asyncDispose]: () => node.stop() };
}

/** The staging node must have stopped. `aside` gets what the machine has now. */
export async function installStagedData(paths: MachinePaths, note: RestoreNote, aside: string): Promise<void> {
  const directory = stagedDataOf(paths);
  await writeRestoreNote(directory, note);
  for (const name of listReplacedFolders(paths)) {
    await mkdir(aside, { recursive: true, mode: 0o700 });
    await rename(join(paths.state, name), join(aside, name));
  }
  await rename(directory, dataDirectoryOf(paths));
  await rm(dirname(directory), { recursive: true });
}

export function listReplacedFolders({ state }: MachinePaths): string[] {
  return replacedFolders.filter((name) => existsSync(join(state, name)));
}
