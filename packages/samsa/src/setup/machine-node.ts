/** The node of a machine, as its administrator reaches it. */
import { join } from "node:path";
import { type Kafka, KafkaError, silentLogger } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { StartError } from "@samsa/commands/calling";
import { openKafka } from "@samsa/commands/connection";
import { formatAddress } from "@samsa/commands/terminal";
import { readListeners } from "@samsa/metadata/configuration";
import { readServerProperties } from "../settings/read-server-properties.ts";
import { parseOverrides } from "../settings/server-properties.ts";
import type { Machine, MachinePaths } from "./machine.ts";
import type { NodeRequest } from "./machine-files.ts";

/** The options of `samsa setup` that a new machine needs. */
export interface NodeOptions {
  readonly host?: string;
  readonly port?: number;
  readonly override?: readonly string[];
}

type Listener = { readonly host: string; readonly port: number };

export interface MachineListeners {
  /** For certificates. */
  readonly admin: Listener;
  /** For passwords. */
  readonly users: Listener;
}

export const usersListener = "USERS";
/** For the node and for each of its servers. A small machine that is busy needs minutes. */
export const startMsMax = 300_000;
const defaultPort = 9092;

export const settingsFileOf = ({ settings }: MachinePaths): string => join(settings, "server.properties");
export const administratorFileOf = ({ settings }: MachinePaths): string => join(settings, "client.properties");

/** Throws `StartError`. */
export function nodeRequestOf({ host, port = defaultPort, override = [] }: NodeOptions): NodeRequest {
  if (host === undefined || !/^\w[\w.-]*$|^[\da-f]*:[\da-f:]*:[\da-f]+$/i.test(host) || host === "0.0.0.0")
    throw new StartError("--host needs the name or the address under which your application reaches this machine.");
  return { host: host.toLowerCase(), port, overrides: parseOverrides(override) };
}

/** Rejects with `StartError` if the options differ from the machine's settings. */
export async function readMachineListeners(paths: MachinePaths, options: NodeOptions): Promise<MachineListeners> {
  const { host, port, override = [] } = options;
  const file = settingsFileOf(paths);
  const { config } = await readServerProperties(file);
  const listeners = readListeners(config).advertisedBroker;
  const [admin, users] = ["SSL", usersListener].map((name) => listeners.find((each) => each.name === name));
  if (admin === undefined || users === undefined)
    throw new StartError(`${file} is not from samsa setup: it lacks the listeners SSL and ${usersListener}.`);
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

/** Waits for a node that is starting. Rejects with `StartError`. */
export async function connectAsAdministrator({ paths, logHint }: Machine, listener: Listener): Promise<Kafka> {
  const bootstrapServer = formatAddress(listener);
  const kafka = await openKafka(
    { bootstrapServer, commandConfig: administratorFileOf(paths) },
    { logger: silentLogger },
  );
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
