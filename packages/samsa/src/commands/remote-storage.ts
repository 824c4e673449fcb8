/** `samsa remote-storage`, whose `restore` reads a store and writes a directory on this machine. */
import { resolve } from "node:path";
import { resolveFromCallerDirectory, StartError } from "@samsa/commands/calling";
import { defineCommand as defineRemoteStorage, type RestoreResult } from "@samsa/commands/remote-storage";
import type { Terminal } from "@samsa/commands/terminal";
import { createRealWorld, type Logger, ObjectStoreError, silentLogger } from "@samsa/env";
import type { Command } from "commander";

export function defineCommand(command: Command, terminal: Terminal): void {
  defineRemoteStorage(command, terminal, (location, directory) => restore(terminal, location, directory));
}

async function restore(terminal: Terminal, location: string, path: string): Promise<RestoreResult> {
  const [{ restoreDirectoryFromJournal: restoreDirectory }, { parseStoreLocation: locateStore }] = await Promise.all([
    import("@samsa/diskless"),
    import("@samsa/stores"),
  ]);
  const write: Logger["info"] = (message, fields) =>
    terminal.writeMessage(fields?.problem === undefined ? message : `${message}: ${fields.problem}`);
  const world = createRealWorld({ logger: { ...silentLogger, info: write, warn: write } });
  const directory = resolve(resolveFromCallerDirectory(path));
  try {
    const text = location.includes("://") ? location : resolveFromCallerDirectory(location);
    const { open, prefix } = locateStore(text, { environment: process.env });
    return { directory, ...(await restoreDirectory(world, { store: open(world), prefix, directory })) };
  } catch (error) {
    throw error instanceof ObjectStoreError ? new StartError(`${error.message}.`) : error;
  }
}
