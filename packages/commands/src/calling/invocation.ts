/**
 * Determines how this command line was called, so that suggested commands can be copied as they are, and relative paths
 * refer to the caller's directory: npm runs scripts in the root of the package, wherever it was called.
 */
import { basename, resolve } from "node:path";
import { shellQuote } from "@samsa/env/platform";

export interface CommandInvocation {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly argv: readonly string[];
}

/**
 * What npm calls the ways to run this command line in a clone of this repository. A project that uses the package may
 * have its own `start` script.
 */
const npmScripts = ["start", "samsa", "npx"];

function isNpmScript({ env }: CommandInvocation): boolean {
  return env.npm_package_name === "samsa" && npmScripts.includes(env.npm_lifecycle_event ?? "");
}

/** Returns the words that precede the sub-command on the caller's command line, such as `npx samsa`. */
export function commandLinePrefix(invocation: CommandInvocation = process): string {
  if (isNpmScript(invocation)) return "npx samsa";
  const [node = "node", script = "samsa"] = invocation.argv;
  // The script's path has one of these forms: with npm's symlinks, or without them, where the platform has none.
  if (/[\\/]node_modules[\\/](\.bin[\\/]samsa|samsa[\\/]bin[\\/]samsa\.js)$/.test(script)) return "npx samsa";
  return basename(script) === "samsa" ? "samsa" : `${shellQuote(node)} ${shellQuote(script)}`;
}

/** Resolves a path relative to the caller's directory. */
export function resolveFromCallerDirectory(path: string, invocation: CommandInvocation = process): string {
  const { INIT_CWD: directory } = invocation.env;
  return isNpmScript(invocation) && directory !== undefined ? resolve(directory, path) : path;
}
