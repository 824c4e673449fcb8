/** Explains system errors to the operator: which listener or log directory is affected, and what to do about it. */
import { relative, resolve } from "node:path";
import { StartError } from "@samsa/commands/calling";
import { formatAddress } from "@samsa/commands/terminal";
import { FileSystemError, type World } from "@samsa/env";
import { LogDirectoryError, lockDirectory } from "@samsa/log";
import {
  type BrokerConfig,
  configuredLogDirectories,
  type ListenerEndpoint,
  readListeners,
} from "@samsa/metadata/configuration";
import { imageWorkingDirectory } from "../container/volumes.ts";
import { metadataLogDirectory } from "../settings/node-config.ts";

/**
 * Returns the result of `work`. Errors with a known explanation are replaced by a `StartError`. `config` must be valid.
 */
export async function explainStartFailures<T>(world: World, config: BrokerConfig, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw await explained(error, world, config);
  }
}

async function explained(error: unknown, world: World, config: BrokerConfig): Promise<unknown> {
  if (error instanceof FileSystemError) return directoryFailure(error, config) ?? error;
  const sentence = listenFailure(error, config);
  if (sentence === undefined) return error;
  // If the same node was started twice, a locked directory explains more than a port in use.
  return (await heldDirectory(world, config)) ?? new StartError(sentence, { cause: error });
}

async function heldDirectory(world: World, config: BrokerConfig): Promise<LogDirectoryError | undefined> {
  for (const path of directoriesOf(config)) {
    try {
      await (await lockDirectory(world, path)).release();
    } catch (error) {
      if (error instanceof LogDirectoryError) return error;
    }
  }
  return undefined;
}

const noAccess = "the user running Samsa needs read and write access";
const cannotCreate = "no directory can be created there";
const isFile = "part of the path is a file";
const full = "the disk is full";
const remedies: ReadonlyMap<string, string> = new Map([
  ["EACCES", noAccess],
  ["EPERM", noAccess],
  ["EROFS", "its file system is read-only"],
  ["ENOSPC", full],
  ["EDQUOT", full],
  ["ENOENT", cannotCreate],
  ["ENOTDIR", isFile],
  ["EEXIST", isFile],
]);
const readings: ReadonlySet<string> = new Set(["status", "list", "read"]);

function directoryFailure(error: FileSystemError, config: BrokerConfig): StartError | undefined {
  const hint = remedies.get(error.code);
  const directory = directoriesOf(config).find((path) => error.path === path || error.path.startsWith(`${path}/`));
  if (hint === undefined || directory === undefined) return undefined;
  const made = error.operation === "makeDirectory" && error.path === directory;
  const verb = made ? "created" : readings.has(error.operation) ? "read" : "written";
  const file = relative(directory, error.path);
  const on = file === "" ? "" : ` on ${file}`;
  const isOfVolume = hint === noAccess && process.cwd() === imageWorkingDirectory;
  const remedy = isOfVolume
    ? `. Give the volume to the user ${process.getuid?.()}, or give the service "user: root"`
    : "";
  return new StartError(`The log directory ${directory} cannot be ${verb} (${error.code}${on}): ${hint}${remedy}`, {
    cause: error,
  });
}

/** The longest path first, so that the innermost of nested directories is found. */
function directoriesOf(config: BrokerConfig): string[] {
  const paths = new Set([
    ...configuredLogDirectories(config).map((path) => resolve(path)),
    metadataLogDirectory(config),
  ]);
  return [...paths].sort((left, right) => right.length - left.length);
}

interface PlatformError extends Error {
  readonly code: string;
  readonly syscall: string;
  /** Set if `listen` has failed. */
  readonly address?: unknown;
  readonly port?: unknown;
  /** Set if `getaddrinfo` has failed. */
  readonly hostname?: unknown;
}

function isPlatformError(error: unknown): error is PlatformError {
  return (
    Error.isError(error) &&
    "code" in error &&
    typeof error.code === "string" &&
    "syscall" in error &&
    typeof error.syscall === "string"
  );
}

function listenFailure(error: unknown, config: BrokerConfig): string | undefined {
  if (!isPlatformError(error)) return undefined;
  const { listeners } = readListeners(config);
  if (error.syscall === "getaddrinfo") {
    const listener = listeners.find(({ host }) => host === error.hostname);
    if (listener === undefined) return undefined;
    return `Listener ${listener.name}: unknown host ${listener.host} (${error.code})`;
  }
  if (error.syscall !== "listen") return undefined;
  const ofPort = listeners.filter(({ port }) => port === error.port);
  const listener = ofPort.find(({ host }) => host === error.address) ?? ofPort[0];
  return listener === undefined ? undefined : cannotListen(listener, error);
}

function cannotListen({ name, host, port }: ListenerEndpoint, error: PlatformError): string {
  const cannot = `Listener ${name} cannot listen on ${formatAddress({ host, port })}`;
  const another = "Change it with --port or, in a configuration file, with listeners=";
  switch (error.code) {
    case "EADDRINUSE":
      return `${cannot}: the port is in use (another Kafka or Samsa?). ${another}; if advertised.listeners is set, change it too, or clients connect to the other cluster`;
    case "EACCES":
      return `${cannot}: the user running Samsa has no permission for this port. ${another}`;
    case "EADDRNOTAVAIL":
      return `${cannot}: this machine does not have that address. ${another}`;
    default:
      return `${cannot}: ${error.code}`;
  }
}
