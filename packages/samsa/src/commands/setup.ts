/**
 * `samsa setup`: prepares a machine for an application.
 *
 *     certificates and settings ─▶ units ─▶ the node runs ─▶ users and their keys ─▶ statements for the database
 *
 * A step that is done is skipped, so the command can be repeated, also for a further application.
 */
import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { type Kafka, KafkaError, silentLogger } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { StartError } from "@samsa/commands/calling";
import { openKafka } from "@samsa/commands/connection";
import { applicationNameRule, databaseVariable, isApplicationName } from "@samsa/commands/deploy";
import { sidecarServerKinds, waitForServer } from "@samsa/commands/servers";
import { formatAddress } from "@samsa/commands/terminal";
import { readListeners } from "@samsa/metadata/configuration";
import { isPortFree } from "@samsa/servers/free-ports";
import { administrator, nodeUser } from "../security/secure-nodes.ts";
import { readServerProperties } from "../settings/read-server-properties.ts";
import { parseOverrides } from "../settings/server-properties.ts";
import { keyFiles, writeApplicationKeys } from "../setup/application-keys.ts";
import { parseApplicationDatabase } from "../setup/database-role.ts";
import { folderMachine, type Machine, openThisMachine } from "../setup/machine.ts";
import { hasNodeFiles, writeNodeFiles, writeUnits } from "../setup/machine-files.ts";

export interface SetupOptions {
  readonly host?: string;
  readonly database?: string;
  readonly backup?: string;
  readonly port?: number;
  readonly override?: readonly string[];
  readonly root?: string;
}

const defaultPort = 9092;
const startMsMax = 90_000;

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
  await using kafka = await connectAsAdministrator(machine, formatAddress(admin));
  const { url: sqlUrl } = await waitForServer(kafka, { kind: sidecarServerKinds.sql });
  const ca = readFileSync(join(settings, "ca.pem"), "utf8");
  const folder = join(settings, "applications", application);
  const address = { broker: formatAddress(users), sqlUrl, ca, isEncrypted: true };
  const statements = await writeApplicationKeys(kafka.admin(), { application, folder, address, database });
  console.log(describeNextSteps(folder, [users.port, new URL(sqlUrl).port], statements, options));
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

/** Resolves with the addresses of the listeners for certificates and for passwords. */
async function prepareNode({ paths }: Machine, { host, port, override = [] }: SetupOptions) {
  const file = join(paths.settings, "server.properties");
  const isNew = !hasNodeFiles(paths);
  if (isNew) {
    if (host === undefined || !/^\w[\w.-]*$|^[\da-f]*:[\da-f:]*:[\da-f]+$/i.test(host) || host === "0.0.0.0")
      throw new StartError("--host needs the name or the address under which your application reaches this machine.");
    const request = { host: host.toLowerCase(), port: port ?? defaultPort, overrides: parseOverrides(override) };
    for (const warning of await writeNodeFiles(paths, request)) console.error(warning);
  }
  const { config } = await readServerProperties(file);
  const listeners = readListeners(config).advertisedBroker;
  const [admin, users] = ["SSL", "USERS"].map((name) => listeners.find((each) => each.name === name));
  if (admin === undefined || users === undefined)
    throw new StartError(`${file} is not from this command: it lacks the listeners SSL and USERS.`);
  const isOther = ([key, value]: readonly [string, string]): boolean => config.texts.get(key) !== value;
  if (
    (host?.toLowerCase() ?? admin.host) !== admin.host ||
    (port ?? admin.port) !== admin.port ||
    parseOverrides(override).some(isOther)
  )
    throw new StartError(
      `This machine is prepared as ${formatAddress(admin)}. To change a setting, edit ${file}, and restart the node.`,
    );
  return { admin, users };
}

async function connectAsAdministrator({ paths, logHint }: Machine, bootstrapServer: string): Promise<Kafka> {
  const commandConfig = join(paths.settings, "client.properties");
  const kafka = await openKafka({ bootstrapServer, commandConfig }, { logger: silentLogger });
  const deadline = new Deadline(kafka.cluster.world.clock, startMsMax);
  try {
    await kafka.cluster.persist("connecting", deadline, () => kafka.connect(deadline.remaining));
    return kafka;
  } catch (error) {
    await kafka.close();
    if (!KafkaError.is(error)) throw error;
    throw new StartError(
      `The node does not respond at ${bootstrapServer}: ${error.message}\nThis machine must reach itself by that name. ${logHint} Then repeat this command.`,
    );
  }
}

function describeNextSteps(
  folder: string,
  ports: readonly (string | number)[],
  statements: string | undefined,
  { root, backup }: SetupOptions,
): string {
  const ofDatabase =
    statements === undefined
      ? `Make sure that ${keyFiles.deploy} has ${databaseVariable}, with a login that may replicate the database.`
      : `As a superuser of the database, run ${keyFiles.database}, which has these statements:\n\n${statements.trimEnd().replaceAll(/^/gm, "   ")}\n`;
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
  ].join("\n");
}
