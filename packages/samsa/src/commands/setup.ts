/**
 * `samsa setup`: prepares a machine for an application.
 *
 *     certificates and settings ─▶ units ─▶ the node runs ─▶ users and their keys ─▶ statements for the database
 *
 * A step that is done is skipped, so the command can be repeated, also for a further application.
 */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { StartError } from "@samsa/commands/calling";
import { applicationNameRule, databaseVariable, isApplicationName } from "@samsa/commands/deploy";
import { sidecarServerKinds, waitForServer } from "@samsa/commands/servers";
import { formatAddress } from "@samsa/commands/terminal";
import { configuredLogDirectories } from "@samsa/metadata/configuration";
import { isPortFree } from "@samsa/servers/free-ports";
import { administrator, nodeUser } from "../security/secure-nodes.ts";
import { readServerProperties } from "../settings/read-server-properties.ts";
import { keyFiles, keyFolderOf, writeApplicationKeys } from "../setup/application-keys.ts";
import { parseApplicationDatabase } from "../setup/database-role.ts";
import { folderMachine, type Machine, openThisMachine } from "../setup/machine.ts";
import { hasNodeFiles, writeNodeFiles, writeUnits } from "../setup/machine-files.ts";
import {
  connectAsAdministrator,
  type MachineListeners,
  type NodeOptions,
  nodeRequestOf,
  readMachineListeners,
  settingsFileOf,
  startMsMax,
} from "../setup/machine-node.ts";

export interface SetupOptions extends NodeOptions {
  readonly database?: string;
  readonly backup?: string;
  readonly root?: string;
}

/** Rejects with `StartError` or the client's error. */
export async function runSetupCommand(application: string, options: SetupOptions): Promise<void> {
  checkRequest(application, options);
  const database = options.database === undefined ? undefined : parseApplicationDatabase(options.database);
  const machine = options.root === undefined ? openThisMachine() : folderMachine(resolve(options.root));
  const { settings } = machine.paths;
  await machine.addServiceUser();
  const { admin, users } = await prepareNode(machine, options);
  await writeUnits(machine.paths, formatAddress(admin), options.backup);
  await using _node = await machine.startNode(!(await isPortFree("127.0.0.1", admin.port)));
  await using kafka = await connectAsAdministrator(machine, admin);
  const { url: sqlUrl } = await waitForServer(kafka, { kind: sidecarServerKinds.sql, startMsMax });
  const ca = readFileSync(join(settings, "ca.pem"), "utf8");
  const folder = keyFolderOf(machine.paths, application);
  const address = { broker: formatAddress(users), sqlUrl, ca, isEncrypted: true };
  await writeApplicationKeys(kafka.admin(), { application, folder, address, database });
  console.log(describeNextSteps(folder, [users.port, new URL(sqlUrl).port], options));
}

function checkRequest(application: string, { backup }: SetupOptions): void {
  if (!isApplicationName(application))
    throw new StartError(`The application's name is that of the source in its samsa.sql: ${applicationNameRule}.`);
  if ([administrator, nodeUser].includes(application))
    throw new StartError(`${application} is a super user of the node. Give the application another name.`);
  if (backup !== undefined && !/^s3:\/\/[\w./-]+$/.test(backup))
    throw new StartError(
      "--backup needs a bucket, such as s3://safe/shop. For another disk, mount it at /var/backups/samsa.",
    );
}

async function prepareNode({ paths }: Machine, options: SetupOptions): Promise<MachineListeners> {
  if (!hasNodeFiles(paths))
    for (const warning of await writeNodeFiles(paths, nodeRequestOf(options))) console.error(warning);
  const listeners = await readMachineListeners(paths, options);
  const { config } = await readServerProperties(settingsFileOf(paths));
  const [directory = ""] = configuredLogDirectories(config);
  if (!existsSync(join(directory, "meta.properties")))
    throw new StartError(`${directory} has no data. Is its disk mounted? samsa restore-machine restores a backup.`);
  return listeners;
}

function describeNextSteps(
  folder: string,
  ports: readonly (string | number)[],
  { root, backup, database }: SetupOptions,
): string {
  const ofDatabase =
    database === undefined
      ? `Make sure that ${keyFiles.deploy} has ${databaseVariable}, with a login that may replicate the database.`
      : `As the administrator of the database, run: psql -v ON_ERROR_STOP=1 -f ${keyFiles.database} DATABASE_URL`;
  return [
    root === undefined
      ? "The node runs with TLS and logins. Timers take a backup every hour, and renew its certificate."
      : `The node and its units are in ${root}. No unit was installed or started.`,
    ...(backup === undefined ? [] : ["Add the keys of the bucket to /etc/default/samsa-backup."]),
    `The application's files are in ${folder}. They are secret.\n`,
    `1. Open the ports ${ports.join(" and ")} to your application and your deploys.`,
    `2. ${ofDatabase}`,
    `3. In your project, run: npx samsa deploy --key ${keyFiles.deploy}`,
    `4. Give your application the variable in ${keyFiles.server}.`,
    `5. Keep a copy of ${dirname(dirname(folder))} in a safe place. With it, the keys stay valid on a new machine.`,
  ].join("\n");
}
