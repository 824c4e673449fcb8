/** Writes the certificates, the settings and the units of a machine. A file that exists stays, because users edit them. */
import { existsSync, readFileSync, statSync } from "node:fs";
import { chmod, chown, mkdir, readFile, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { StartError } from "@samsa/commands/calling";
import { isLoopback } from "@samsa/servers/open-listener";
import { installedPackageDirectory } from "@samsa/servers/package-paths";
import { parse } from "dotenv";
import { writeSecurityFiles } from "../security/secure-files.ts";
import { coresKey } from "../settings/samsa-keys.ts";
import { filesOfNode, type MachinePaths, timerNames } from "./machine.ts";

export interface NodeRequest {
  readonly host: string;
  readonly port: number;
  readonly overrides: readonly (readonly [string, string])[];
}

const unitNames = ["samsa.service", ...timerNames.flatMap((timer) => [timer, timer.replace(".timer", ".service")])];
const secretsOfRoot = ["ca.key", "admin.pem", "client.properties", "applications"];

export const dataDirectoryOf = ({ state }: MachinePaths): string => join(state, "data");
const backupVariablesFileOf = ({ defaults }: MachinePaths): string => join(defaults, "samsa-backup");

/** The environment of the hourly backup. */
export function readBackupVariables(paths: MachinePaths): Readonly<Record<string, string>> {
  const file = backupVariablesFileOf(paths);
  return existsSync(file) ? parse(readFileSync(file, "utf8")) : {};
}

export const hasNodeFiles = ({ settings }: MachinePaths): boolean => existsSync(join(settings, "server.properties"));

/** Rejects with `StartError`. Resolves with the warnings about settings. */
export async function writeNodeFiles(
  paths: MachinePaths,
  { host, port, overrides }: NodeRequest,
  { withoutStorage = false } = {},
): Promise<readonly string[]> {
  const dataDirectory = dataDirectoryOf(paths);
  if (existsSync(dataDirectory) && !withoutStorage)
    throw new StartError(
      `${dataDirectory} exists, but ${paths.settings} has no server.properties for it. Move one of them.`,
    );
  for (const folder of [paths.settings, paths.state]) await mkdir(folder, { recursive: true });
  // The service's user must reach its files. Each file with a secret has its own mode.
  await chmod(paths.settings, 0o755);
  const own: [string, string][] = [
    ["samsa.servers", "sql,connect"],
    // The worker and the console stay on this machine. A deploy reaches the worker through the SQL server.
    ["samsa.sql.host", isLoopback(host) ? host : host.includes(":") ? "::" : "0.0.0.0"],
    // Each further broker would need its ports in the firewall, and SQL and the worker need cores too.
    [coresKey, "1"],
  ];
  return writeSecurityFiles({
    directory: paths.settings,
    dataDirectory,
    withoutStorage,
    hosts: [host],
    port,
    overrides: [...own, ...overrides],
  });
}

/**
 * A copy of the settings has the modes and the owner that the copying has given it, as from a bucket or an archive. The
 * secrets are closed before the folder is opened for the service, which gets its own files when it starts.
 */
export async function protectSettings({ settings }: MachinePaths): Promise<void> {
  const isRoot = process.getuid?.() === 0;
  if (isRoot) await chown(settings, 0, 0);
  for (const name of [...filesOfNode, ...secretsOfRoot]) {
    const path = join(settings, name);
    if (!existsSync(path)) continue;
    if (isRoot && secretsOfRoot.includes(name)) await chown(path, 0, 0);
    await chmod(path, statSync(path).isDirectory() ? 0o700 : 0o600);
  }
  await chmod(settings, 0o755);
}

/** `address`: that of the listener for certificates. `location` replaces that of an earlier run. */
export async function writeUnits(paths: MachinePaths, address: string, location: string | undefined): Promise<void> {
  const { root, units, defaults, backups } = paths;
  for (const folder of [units, defaults]) await mkdir(folder, { recursive: true });
  await mkdir(dirname(backups), { recursive: true });
  await mkdir(backups, { recursive: true, mode: 0o700 });
  for (const name of unitNames.filter((each) => !existsSync(join(units, each)))) {
    const text = await readFile(join(deployDirectory(), name), "utf8");
    const moved = text.replaceAll(/(?<=[ =]-?)\/(?:etc|var)\//g, (start) => join(root, start));
    await writeFile(join(units, name), moved, { mode: 0o644 });
  }
  // The file also has the keys of a bucket. Before a restore on a new machine, it has nothing else.
  const file = backupVariablesFileOf(paths);
  const earlier = readBackupVariables(paths);
  const own = {
    SAMSA_BOOTSTRAP_SERVER: earlier.SAMSA_BOOTSTRAP_SERVER ?? address,
    SAMSA_BACKUP: location ?? earlier.SAMSA_BACKUP ?? backups,
  };
  const others = existsSync(file) ? await readFile(file, "utf8") : "";
  const lines = Object.entries(own).map(([name, value]) => `${name}=${value}\n`);
  const kept = others.replaceAll(/^SAMSA_(?:BOOTSTRAP_SERVER|BACKUP)=.*\n?/gm, "");
  await writeFile(file, lines.join("") + kept, { mode: 0o600 });
  await chmod(file, 0o600);
}

function deployDirectory(): string {
  const installed = installedPackageDirectory();
  return installed === undefined
    ? fileURLToPath(new URL("../../../../deploy", import.meta.url))
    : join(installed, "../deploy");
}
