/** Generates the tables for checking the arguments of the package's functions, from its published declarations. */
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { dirname, join, relative, sep } from "node:path";
import type { FunctionShape } from "../../packages/client/src/internals.ts";
import { declarationsOf, library } from "../../packages/samsa/tools/declarations.mjs";
import { Declarations, type Declared } from "./read-declarations.ts";

export const root: string = join(import.meta.dirname, "..", "..");

export const entries = ["client", "streams", "sql", "registry", "index"] as const;
export type Entry = (typeof entries)[number];

export const packageFolders = {
  client: "client",
  streams: "streams",
  sql: "sql",
  registry: "registry",
  index: "samsa",
} as const;

/**
 * Functions that check their arguments themselves: either more strictly, or because they are called for each record,
 * where a general check would be too slow.
 */
export const functionsWithManualChecks: ReadonlySet<string> = new Set([
  "new Kafka",
  "new KafkaError",
  "new Registry",
  "Kafka.producer",
  "Kafka.consumer",
  "Kafka.shareConsumer",
  "Producer.send",
  "Topic.send",
  "Topic.consumer",
  "Topic.table",
  "Topic.history",
  "Topic.last",
  "Topic.follow",
  "Topic.append",
  "Topic.respond",
  "Transaction.send",
  "Transaction.commit",
  "Consumer.commit",
]);

/**
 * Classes whose methods are called for each record or row, by the steps of a topology or by the loop over a consumer.
 */
export const perRecordClasses: ReadonlySet<string> = new Set([
  "Delivery",
  "Deliveries",
  "ReceivedRecord",
  "ConsumedRecord",
  "ShareRecord",
  "StoreWatchers",
  "KeyValueStore",
  "WindowStore",
  "VersionedStore",
  "Reader",
]);

export async function readAllDeclarations(): Promise<ReadonlyMap<Entry, Declared>> {
  const client = new Declarations(await declarationsOf("client"));
  const { functions, classes } = client.read();
  const { alter, ...configs } = classes.ConfigsAdmin ?? {};
  assert(alter !== undefined);
  // An invalid value is only an error of its topic or broker, and the others are changed.
  const byItem = JSON.parse(JSON.stringify(alter).replaceAll('{"values":"text"}', '"object"')) as FunctionShape;
  const ofClient = { functions, classes: { ...classes, ConfigsAdmin: { ...configs, alter: byItem } } };
  const all = new Map<Entry, Declared>([["client", ofClient]]);
  for (const entry of entries)
    if (entry !== "client") all.set(entry, new Declarations(await declarationsOf(entry), client).read());
  return all;
}

/** Returns the contents by path from the root. */
export async function generate(): Promise<Map<string, string>> {
  const files = new Map<string, string>();
  for (const [entry, { functions, classes }] of await readAllDeclarations()) {
    const packageFolder = `packages/${packageFolders[entry]}/src`;
    const shapes = inOrder(functions).filter(
      ([name, shape]) => !functionsWithManualChecks.has(name) && hasChecks(shape),
    );
    const methods = inOrder(classes)
      .filter(([name]) => !perRecordClasses.has(name))
      .map(([name, all]) => {
        const checked = Object.entries(all).filter(
          ([method, shape]) => !functionsWithManualChecks.has(`${name}.${method}`) && hasChecks(shape),
        );
        return [name, Object.fromEntries(checked)] as const;
      })
      .filter(([, all]) => Object.keys(all).length > 0);
    const generated = `${packageFolder}/generated`;
    files.set(
      `${generated}/calls.ts`,
      callsFile(entry, generated, Object.fromEntries(shapes), Object.fromEntries(methods)),
    );
    if (methods.length > 0) {
      // The file imports what the entry point exports and is next to it, because folders of a package import downwards
      // only.
      const folder = relative(root, dirname(library[entry]));
      const names = methods.map(([name]) => name);
      files.set(`${folder}/checked-classes.ts`, classesFile(entry, packageFolder, folder, names));
    }
  }
  return files;
}

/** Sorted by name, because the order of the declarations depends on the files, which may move. */
function inOrder<Value>(all: Readonly<Record<string, Value>>): [name: string, value: Value][] {
  return Object.entries(all).toSorted(([one], [other]) => (one < other ? -1 : 1));
}

function hasChecks({ parameters }: FunctionShape): boolean {
  return parameters.some(({ shape }) => shape !== "any");
}

/** Returns how a file in a folder refers to another one in its imports; both are paths from the root. */
function nameFrom(folder: string, file: string): string {
  const name = relative(folder, file).replaceAll(sep, "/");
  return name.startsWith(".") ? name : `./${name}`;
}

function checksFrom(entry: Entry, folder: string): string {
  return entry === "client" ? nameFrom(folder, "packages/client/src/check-calls.ts") : "@samsa/client/internals";
}

function callsFile(
  entry: Entry,
  folder: string,
  functions: Readonly<Record<string, FunctionShape>>,
  classes: Readonly<Record<string, Readonly<Record<string, FunctionShape>>>>,
): string {
  const lines = ["/** What the functions take. Written by tools/call-shapes from their declarations. */"];
  lines.push(`import type { FunctionShape } from "${checksFrom(entry, folder)}";`, "");
  const table = (name: string, shapes: Readonly<Record<string, FunctionShape>>) =>
    lines.push(
      `export const ${name}: Readonly<Record<${Object.keys(shapes)
        .map((each) => JSON.stringify(each))
        .join(" | ")}, FunctionShape>> = {`,
      ...Object.entries(shapes).map(([each, shape]) => `  ${JSON.stringify(each)}: ${JSON.stringify(shape)},`),
      "};",
      "",
    );
  if (Object.keys(functions).length > 0) table("functions", functions);
  for (const [name, methods] of Object.entries(classes)) table(`methodsOf${name}`, methods);
  return lines.join("\n");
}

/** Returns the file with the class in the sources of the package. */
export function sourceOf(name: string, packageFolder: string): string {
  const isSource = (path: string) =>
    new RegExp(`^export class ${name}\\b`, "m").test(readFileSync(join(root, packageFolder, path), "utf8"));
  const source = globSync("**/*.ts", { cwd: join(root, packageFolder) }).find(isSource);
  assert(source !== undefined, `${packageFolder} has no file with the class ${name}`);
  return source;
}

function classesFile(entry: Entry, packageFolder: string, folder: string, names: readonly string[]): string {
  const from = (path: string) => nameFrom(folder, `${packageFolder}/${path}`);
  return [
    "/** Installs the argument checks on the classes of the package. Generated by tools/call-shapes. */",
    `import { checkMethods } from "${checksFrom(entry, folder)}";`,
    ...names.map((name) => `import { ${name} } from "${from(sourceOf(name, packageFolder))}";`),
    `import * as calls from "${from("generated/calls.ts")}";`,
    "",
    ...names.map((name) => `checkMethods(${name}, calls.methodsOf${name});`),
    "",
  ].join("\n");
}
