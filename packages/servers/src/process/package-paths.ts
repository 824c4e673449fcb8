/**
 * Locates the files of the servers: next to the program in the npm package, in `packages/` in a clone. If somebody has
 * bundled Samsa into another program, they may be missing.
 */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { StartError } from "@samsa/commands/calling";

const here = fileURLToPath(import.meta.url);

/** The directory of the package's files; undefined in a clone. Throws `StartError` if the files are missing. */
export function installedPackageDirectory(): string | undefined {
  if (here.endsWith(".ts")) return undefined;
  // Code that several entry points share is one directory deeper.
  const directories = [dirname(here), dirname(dirname(here))];
  const found = directories.find((directory) => existsSync(join(directory, "server.js")));
  if (found === undefined)
    throw new StartError("The servers' files are not in this bundle. They need the installed npm package samsa.");
  return found;
}

/** The path of the program that runs a server for a node. */
export function sidecarProgramPath(): string {
  const packed = installedPackageDirectory();
  return packed === undefined ? join(dirname(here), "../program/server-program.ts") : join(packed, "server.js");
}
