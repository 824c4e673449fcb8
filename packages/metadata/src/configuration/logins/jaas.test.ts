/**
 * JAAS texts are parsed as in Kafka 4.3.1. Both tables hold recorded results: those of `JaasContext` for values of
 * `sasl.jaas.config`, and those of Java's `Configuration` for whole files.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { ConfigurationError } from "../configuration-error.ts";
import { formatLoginModule, type LoginModule, parseJaasConfig, parseJaasFile } from "./jaas.ts";

interface Module {
  readonly module: string;
  readonly options: Readonly<Record<string, string>>;
}

function table<Row>(name: string): Row[] {
  const lines = readFileSync(join(import.meta.dirname, "testdata", name), "utf8")
    .trim()
    .split("\n");
  return lines.map((line) => JSON.parse(line) as Row);
}

const shown = ({ name, options }: LoginModule) => [name, [...options].sort()];
const expected = ({ module, options }: Module) => [module, Object.entries(options).sort()];

test("sasl.jaas.config is parsed or rejected as in Kafka", () => {
  const rows = table<{ text: string; refused?: true } & Module>("kafka-jaas-texts.jsonl");
  assert(rows.length > 60);
  for (const row of rows) {
    if (row.refused) assert.throws(() => parseJaasConfig(row.text), ConfigurationError, row.text);
    else assert.deepEqual(shown(parseJaasConfig(row.text)), expected(row), row.text);
  }
});

test("the sections of a JAAS file are parsed or rejected as in Java", () => {
  for (const row of table<{ text: string; refused?: true; sections: Record<string, Module[]> }>(
    "java-jaas-files.jsonl",
  )) {
    if (row.refused) {
      assert.throws(() => parseJaasFile(row.text), ConfigurationError, row.text);
      continue;
    }
    const requested = new Set(["KafkaServer", "KafkaClient", "internal.KafkaServer", "a b", "*"]);
    const sections = [...parseJaasFile(row.text)].filter(([name]) => requested.has(name));
    assert.deepEqual(
      sections.map(([name, modules]) => [name, modules.map(shown)]),
      Object.entries(row.sections).map(([name, modules]) => [name, modules.map(expected)]),
      row.text,
    );
  }
});

test("a JAAS syntax error gives the position, but quotes none of the JAAS text", () => {
  const messages = [
    ["a.Module required\n  password=7secret;", "line 2, character 12"],
    ["a.Module required password=secret@secret;", "line 1, character 34"],
    ['a.Module required password="secret"', "line 1, character 36"],
  ] as const;
  for (const [text, position] of messages)
    assert.throws(
      () => parseJaasConfig(text),
      ({ message }: Error) => message.includes(position) && !message.includes("secret") && !message.includes("Module"),
    );
});

test("a formatted JAAS login module parses to the same value", () => {
  const module = {
    name: "a.Module",
    options: new Map([
      ["user_a b", "x\"\\y\n\r'z"],
      ["__proto__", ""],
    ]),
  };
  assert.deepEqual(parseJaasConfig(formatLoginModule(module)), module);
});
