/** Runs other programs for the shop. */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";

/** @typedef {{ ready: RegExp, printed?: (line: string) => void, stopSignal?: NodeJS.Signals }} ServerOptions */

/**
 * Resolves with the output. Rejects with the program's own message.
 * @param {string} program
 * @param {string[]} args
 * @returns {Promise<string>}
 */
export function run(program, args, options = {}) {
  return new Promise((resolve, reject) => {
    execFile(program, args, options, (error, stdout, stderr) => {
      if (error === null) resolve(stdout);
      else
        reject(new Error(error.code === "ENOENT" ? `${program} is not installed.` : stderr || stdout || error.message));
    });
  });
}

/**
 * Starts a server, and resolves with the first line of its output that matches `ready`. `printed` gets every line. The
 * server is in its own process group, so that after Ctrl-C the shop can stop everything in the right order.
 * @param {AsyncDisposableStack} cleanups
 * @param {string} program
 * @param {string[]} args
 * @param {import("node:child_process").SpawnOptions & ServerOptions} options
 * @returns {Promise<string>}
 */
export async function start(cleanups, program, args, { ready, printed, stopSignal = "SIGTERM", ...options }) {
  const server = spawn(program, args, { ...options, detached: true, stdio: ["ignore", "pipe", "pipe"] });
  await once(server, "spawn");
  const closed = once(server, "close");
  cleanups.defer(async () => {
    server.kill(stopSignal);
    await closed;
  });
  /** @type {string[]} */
  const lastLines = [];
  const { promise, resolve, reject } = Promise.withResolvers();
  for (const output of [server.stdout, server.stderr])
    createInterface(output).on("line", (line) => {
      if (lastLines.push(line) > 10) lastLines.shift();
      printed?.(line);
      if (ready.test(line)) resolve(line);
    });
  closed.then(() => reject(new Error(`${program} did not start:\n${lastLines.join("\n")}`)));
  return promise;
}

/**
 * For the screen.
 * @param {string} text
 */
export function withoutPasswords(text) {
  return text.replaceAll(/(:\/\/[^:/@\s]*):[^@\s]+@/g, "$1:PASSWORD@");
}
