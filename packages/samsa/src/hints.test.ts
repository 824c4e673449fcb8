/** Each option and each key that a message of a server recommends is accepted by the command that prints it. */
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { Command } from "commander";
import { buildCommandLine } from "./command-line.ts";
import { samsaKeyNames } from "./settings/samsa-keys.ts";

const packages = join(import.meta.dirname, "../..");
const program = await buildCommandLine(() => true);

/** The first pattern that matches a file determines which commands print its messages. */
const printers: readonly (readonly [files: RegExp, commands: readonly string[]])[] = [
  [/web-gateway\/(command|run-standalone)/, ["gateway"]],
  [/console\/(command|clusters-file)/, ["console"]],
  [/registry-server\/(command|open)/, ["registry"]],
  [/sql-server\/(command|pg\/open)/, ["sql server"]],
  // Its options are those of V8, and no command prints them.
  [/sql-server\/(engine-flags|heap-growth)/, []],
  [/connect-server\/command/, ["connect worker"]],
  [/connect-server\/(allowed|custom-connectors)|^connect\//, ["start", "connect worker"]],
  [/server-setup\/|api-server/, ["registry", "sql server", "connect worker"]],
  [/^servers\//, ["start"]],
  [/with-table/, ["topics"]],
  [/tables-service/, ["tables", "topics"]],
  [/connect-service/, ["connect", "connect add"]],
  [/servers\/access/, ["schemas", "connect", "tables", "sql", "topics"]],
  [/cluster-registry/, ["consume", "produce"]],
];

function commandAt(words: readonly string[]): Command {
  return words.reduce((parent, word) => parent.commands.find((each) => each.name() === word) ?? parent, program);
}

/** An option belongs to a command that the message names before it, or else to the one that prints it. */
function refusedIn(message: string, commands: readonly string[]): string[] {
  // Options with capitals are those of other programs, such as mongod's --replSet.
  const options = [...message.matchAll(/(?<![\w-])--[a-z][a-z-]+(?![a-zA-Z-])/g)].flatMap(({ 0: option, index }) => {
    const named = [...message.slice(0, index).matchAll(/(?:samsa |commandLinePrefix\(\)\} )([a-z]+(?: [a-z]+)?)/g)].at(
      -1,
    )?.[1];
    return (named === undefined ? commands : [named])
      .filter((command) => !commandAt(command.split(" ")).options.some(({ long }) => long === option))
      .map((command) => `${command} ${option}`);
  });
  const keys =
    message.match(/\bsamsa\.(?:servers|registry|connect|sql|tables|web|console|metrics)\.[a-z.]*[a-z]/g) ?? [];
  const exists = (key: string): boolean =>
    samsaKeyNames.some((name) => (message.includes(`"${key}."`) ? name.startsWith(`${key}.`) : name === key));
  // The file of `samsa console --clusters` has these.
  return [...options, ...keys.filter((key) => !exists(key) && !key.endsWith(".url"))];
}

test("the check of error messages detects a hint that recommends an unknown option or setting", () => {
  assert.deepEqual(refusedIn("Add --endpoint or samsa.sql.name, not samsa gateway --metrics.", ["start"]), [
    "start --endpoint",
    "samsa.sql.name",
  ]);
});

test("the error messages of servers and commands recommend only options and settings that exist", () => {
  const refused = globSync("{servers,connect,commands}/src/**/*.ts", { cwd: packages }).flatMap((path) => {
    const file = path.replaceAll("\\", "/");
    const commands = printers.find(([files]) => files.test(file))?.[1];
    if (commands === undefined || /\.test\.ts$|\/testing\//.test(file)) return [];
    const lines = readFileSync(join(packages, file), "utf8").split("\n");
    const code = lines.filter((line) => !/^\s*(\/?\*|\/\/)/.test(line));
    return code.flatMap((line) => refusedIn(line, commands)).map((hint) => `${file}: ${hint}`);
  });
  assert.deepEqual(refused, []);
});
