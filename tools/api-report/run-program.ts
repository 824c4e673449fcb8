/** Runs the programs of releases, for the tests. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { silentLogger } from "../../packages/env/src/index.ts";
import { startNode } from "../../packages/samsa/src/index.ts";

export const programsDirectory = join(import.meta.dirname, "../../api/programs");
const command = join(import.meta.dirname, "../../packages/samsa/src/main.ts");

type Setup = Parameters<typeof startNode>[0] & {
  readonly compatibility?: string;
  readonly variables?: Readonly<Record<string, string>>;
};

/** Runs the program on a new node, and returns the JSON of its last line. Rejects unless it exits with 0. */
export async function runProgram(program: string, { compatibility = "", variables, ...options }: Setup = {}) {
  await using node = await startNode({ logger: silentLogger, ...options });
  const addresses = { BROKERS: node.bootstrapServers, SQL_URL: node.sqlAddress, PG_URL: node.pgAddress };
  const env = { ...process.env, ...addresses, ...variables, SAMSA: command, SAMSA_COMPATIBILITY: compatibility };
  const { stdout } = await promisify(execFile)(process.execPath, [join(programsDirectory, program)], {
    env,
    timeout: 100_000,
  });
  return JSON.parse(stdout.trim().split("\n").at(-1) ?? "");
}
