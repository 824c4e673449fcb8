/**
 * The package's types in TypeScript projects with common settings: strict, without the types of packages that are not
 * imported, and with the libraries' types checked as well.
 */
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { before, test } from "node:test";
import { run } from "../processes.ts";
import { installMsMax, newExternalDirectory, packSamsa } from "./packed-package.ts";

const folder = newExternalDirectory();
const project = join(folder, "project");

/** An object of a client's class, from one entry point, is passed to another entry point. */
const source = `
import { type RunningNode, startNode } from "samsa";
import { Kafka, text } from "samsa/client";
import { Builder, CommandSender, run } from "samsa/streams";

export async function main(): Promise<void> {
  const node: RunningNode = await startNode({ topics: { words: 1 } });
  const kafka = new Kafka({ brokers: node.bootstrapServers });
  for await (const record of kafka.consumer({ topics: "words", value: text })) {
    const value: string = record.value;
    // @ts-expect-error it is text
    const wrong: number = record.value;
    console.log(value, wrong);
  }
  const builder = new Builder();
  const accounts = builder.decider("accounts", {
    initial: () => 0,
    decide: (command: string, count): string[] => [command + count],
    evolve: (count, _event) => count + 1,
  }, { id: text, command: text, event: text, state: text as never });
  new CommandSender(kafka, accounts);
  const app = await run(builder, { applicationId: "words", brokers: node.bootstrapServers });
  await app.close();
}
`;

before(async () => {
  mkdirSync(project);
  writeFileSync(join(project, "package.json"), "{}");
  writeFileSync(join(project, "application.ts"), source);
  const compilers = ["typescript@7.1.2", "typescript5@npm:typescript@5.9.3", "@types/node@26.6.13"];
  const packages = [await packSamsa(folder), ...compilers];
  await run("npm", ["install", "--no-audit", "--no-fund", ...packages], { cwd: project, timeoutMs: installMsMax });
});

const common = { strict: true, skipLibCheck: false, target: "es2022", types: [], noEmit: true };
const settings: Readonly<Record<string, object>> = {
  commonjs: { module: "commonjs" },
  nodenext: { module: "nodenext" },
  bundler: { module: "esnext", moduleResolution: "bundler" },
};

for (const compiler of ["typescript", "typescript5"])
  for (const [name, options] of Object.entries(settings))
    test(`a project with the package's types compiles with ${compiler}: ${name}`, async () => {
      const file = join(project, `${compiler}-${name}.json`);
      writeFileSync(file, JSON.stringify({ compilerOptions: { ...common, ...options }, files: ["application.ts"] }));
      const { stdout } = await run(process.execPath, [`node_modules/${compiler}/bin/tsc`, "-p", file], {
        cwd: project,
        exitCodes: [0, 1, 2],
      });
      assert.equal(stdout.toString(), "");
    });
