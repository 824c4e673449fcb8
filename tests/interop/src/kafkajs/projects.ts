/** Projects that install the packed `@samsa/kafkajs` under the name `kafkajs`, with real package managers. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { installMsMax } from "../package/packed-package.ts";
import { run } from "../processes.ts";

const packer = fileURLToPath(new URL("../tools/pack.ts", import.meta.resolve("@samsa/kafkajs")));

const installers = {
  npm: ["npm", "install", "--ignore-scripts", "--no-audit", "--no-fund", "--prefer-offline"],
  pnpm: ["npx", "--yes", "--package=pnpm@12.31.0", "pnpm", "install", "--ignore-scripts", "--prefer-offline"],
} as const;

export type PackageManager = keyof typeof installers;

/** Returns the specifier of the packed file for a package.json. */
export async function packAdapter(directory: string): Promise<string> {
  await run(process.execPath, [packer, directory], { timeoutMs: installMsMax });
  return `file:${join(directory, "samsa-kafkajs-2.3.0.tgz")}`;
}

export function writeFiles(directory: string, files: Readonly<Record<string, string>>): void {
  mkdirSync(directory, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
}

export async function installProject(directory: string, manager: PackageManager, manifest: object): Promise<void> {
  writeFiles(directory, { "package.json": JSON.stringify({ name: "application", private: true, ...manifest }) });
  const [command, ...args] = installers[manager];
  await run(command, args, { cwd: directory, timeoutMs: installMsMax });
}
