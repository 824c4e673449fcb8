/** How command lines are parsed. The actions are replaced, so that nothing connects. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { commandPath, takesOption, usageOf } from "@samsa/commands/calling";
import { processTerminal, type Terminal } from "@samsa/commands/terminal";
import { messageOf } from "@samsa/env";
import type { Command, Option } from "commander";
import { buildCommandLine } from "../command-line.ts";
import { allExamples } from "./testing.ts";

const examples = await allExamples();

/** `called` is undefined if the line is refused before its action. */
async function parse(line: string | readonly string[]): Promise<{ called: Command | undefined; stderr: string }> {
  const args = typeof line === "string" ? line.split(" ") : line;
  const messages: string[] = [];
  const write = (text: string): void => void messages.push(text);
  const terminal: Terminal = Object.create(processTerminal, { writeMessage: { value: write } });
  const program = await buildCommandLine((name) => name === args[0], terminal);
  let called: Command | undefined;
  for (const each of program.commands.flatMap((command) => [command, ...command.commands]))
    each
      .exitOverride()
      .configureOutput({ writeOut: write, writeErr: write })
      .action(() => {
        called = each;
      });
  await program.parseAsync(args, { from: "user" }).catch((error: unknown) => write(messageOf(error)));
  return { called, stderr: messages.join("\n") };
}

const wordsOf = ({ long = "", required, argChoices }: Option): string[] =>
  required ? [long, argChoices?.[0] ?? "1"] : [long];

test("each command and action has a group in the help, and an example that calls it without a warning", async () => {
  for (const { command, name, args } of examples) {
    const { called, stderr } = await parse(args);
    assert.deepEqual([called && commandPath(called), stderr], [`samsa ${name}`, ""]);
    assert((await parse(`${name} --help`)).stderr.includes(`Example:\n  ${usageOf(command)?.example}`), name);
    if (!name.includes(" ")) assert.notEqual(command.helpGroup(), "", name);
  }
});

test("each action refuses each option of another action, or warns of it", async () => {
  for (const { command, name, args } of examples) {
    const top = name.includes(" ") ? (command.parent as Command) : command;
    const kafkaFlags = top.commands.map((each) => `--${each.name()}`);
    const options = new Map(
      [top, ...top.commands].flatMap((each) => each.options.map((option) => [option.long ?? "", option])),
    );
    for (const [flag, option] of options) {
      if (takesOption(command, flag) || kafkaFlags.includes(flag)) continue;
      const { called, stderr } = await parse([...args, ...wordsOf(option)]);
      const what = `${name} ${flag}: ${stderr}`;
      assert(stderr.includes(flag), what);
      assert.equal(stderr.startsWith("Warning: "), called !== undefined, what);
      if (flag === "--dry-run" && usageOf(command)?.changes) assert.equal(called, undefined, what);
    }
  }
});

test("each action refuses a surplus argument, or warns of it if it changes nothing", async () => {
  for (const { command, name, args } of examples) {
    const { registeredArguments: declared } = command;
    if (declared.some(({ variadic, description }) => variadic && description !== "")) continue;
    const { called, stderr } = await parse([...args, "--", "surplus", ...declared.map(() => "surplus")]);
    assert.match(stderr, /surplus/, name);
    if (usageOf(command)?.changes) assert.equal(called, undefined, name);
  }
});

test("each action that deletes or overwrites is declared as a change, and has --dry-run", () => {
  const destructive =
    /delete|remove|discard|reset|alter|expire|abort|Terminate|unregister|cancel|downgrade|disable|rebuild|promote/;
  for (const { command, name } of examples.filter((each) => destructive.test(each.name)))
    assert(usageOf(command)?.changes && takesOption(command, "--dry-run"), name);
});

test("an option is refused if the result would differ from the request", async () => {
  for (const line of [
    "groups --delete --group billing --topic orders",
    "groups delete --all-groups --state Empty",
    "share-groups delete workers --topic orders",
    "topics alter orders --partitions 2 --config retention.ms=-1",
    "topics alter orders --keep-forever --table",
    "topics list --under-replicated --exit-code",
    "acls remove --topic orders --principal User:shop",
    "acls remove --topic orders --allow-host 127.0.0.2",
    "reassign cancel --topics orders",
    "configs --topic orders --add-config retention.ms=1",
    "configs alter --topic orders --topic paid retention.ms=1",
    "schemas delete orders-value --version 1 --version 2",
  ]) {
    const { called, stderr } = await parse(line);
    assert.equal(called, undefined, line);
    assert.match(stderr, /^--.*\nNothing was changed\.$/s, line);
  }
});

test("a script with a harmless option of another action runs, with a warning", async () => {
  for (const line of [
    "groups --delete --group billing --execute",
    "groups describe billing --members --state",
    "topics --list --partitions 3",
    "topics create orders --if-exists",
    "topics create orders --partitions 1 --partitions 3",
    "acls --add --allow User:shop --topic orders --force",
    "reassign --verify --reassignment-json-file plan.json --throttle 1000",
    "produce orders --max-block-ms 1000",
  ]) {
    const { called, stderr } = await parse(line);
    assert.notEqual(called, undefined, line);
    assert.match(stderr, /^Warning: --/, line);
  }
});

test("the action may be a flag, and options may stand before it and between its arguments", async () => {
  for (const line of [
    "topics create delete --partitions 2",
    "topics create --partitions 2 delete",
    "topics --partitions=2 create delete",
    "topics --partitions 2 --create delete",
    "topics delete --partitions 2 --create",
    "topics --create --partitions 2 -- delete",
  ]) {
    const { called, stderr } = await parse(line);
    assert.deepEqual(
      [called?.name(), called?.args, called?.opts().partitions, stderr],
      ["create", ["delete"], 2, ""],
      line,
    );
  }
  assert.match((await parse("topics --create --help")).stderr, /^Usage: samsa topics create /);
  assert.equal((await parse("topics --create --delete")).stderr, "--create and --delete cannot be combined.");
  assert.equal((await parse("configs alter --add-config a=1 --add-config b=2")).called?.opts().addConfig, "a=1,b=2");
});
