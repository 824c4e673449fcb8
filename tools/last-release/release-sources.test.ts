/** The selection of tests and the replacement of the product, in a small imitation of a release. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, test } from "node:test";
import { glob } from "../glob.ts";
import { ReleaseSources, usesOnlyPublicInterfaces } from "./release-sources.ts";
import { packageAlias, replaceProduct } from "./replace-product.ts";

const directory = realpathSync(mkdtempSync(join(tmpdir(), "samsa-release-")));
after(() => rmSync(directory, { recursive: true, force: true }));

function write(folder: string, files: Readonly<Record<string, string>>): string {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

const tests = "packages/client/src";
const root = write(join(directory, "release"), {
  "package.json": '{ "type": "module" }',
  "packages/samsa/tools/library.mjs": `export const library = { client: ${JSON.stringify(join(directory, "release", tests, "index.ts"))} };`,
  "packages/samsa/src/main.ts": 'console.log("old command");',
  "packages/env/src/seeds.ts": "export const seed = 1;",
  "packages/client/package.json": '{ "name": "@samsa/client", "type": "module", "exports": { ".": "./src/index.ts" } }',
  [`${tests}/index.ts`]: 'export { connect as open } from "./connect.ts"; export * from "./testing/driver.ts";',
  [`${tests}/connect.ts`]: 'export const connect = () => "old client"; export const retry = () => "old retry";',
  [`${tests}/unused.ts`]: 'export const unused = "old code";',
  [`${tests}/testing/driver.ts`]: 'export const driver = "old driver";',
  [`${tests}/testing/helpers.ts`]: `
    import { connect, retry } from "../connect.ts";
    export const connected = () => connect();
    export function retried() { return retry(); }`,
  [`${tests}/testing/program.ts`]: 'import { retry } from "../connect.ts"; retry();',
  [`${tests}/public.test.ts`]: `
    import { seed } from "../../env/src/seeds.ts";
    import { driver } from "./testing/driver.ts";
    import { connected } from "./testing/helpers.ts";
    console.log(connected(), driver, seed);`,
  [`${tests}/command.test.ts`]: 'spawn(join(import.meta.dirname, "..", "..", "samsa/src/main.ts"));',
  [`${tests}/helper.test.ts`]: 'import { connected, retried } from "./testing/helpers.ts"; connected(retried);',
  [`${tests}/program.test.ts`]: 'import { open } from "@samsa/client"; open(spawn("testing/program.ts"));',
  [`${tests}/packing.test.ts`]: 'import { open } from "samsa/client"; open("npm run pack");',
  [`${tests}/seeds.test.ts`]: 'import { seed } from "../../env/src/seeds.ts"; console.log(seed);',
});
const sources = await ReleaseSources.read(root);

test("a test is selected if it uses the package, and no internals through its helpers or programs", () => {
  const uses = glob("*.test.ts", { cwd: join(root, tests) })
    .sort()
    .map((name) => {
      const found = sources.usesOf(join(root, tests, name));
      return [name, usesOnlyPublicInterfaces(found), ...found.interfaces, ...found.internals];
    });
  assert.deepEqual(uses, [
    ["command.test.ts", true, "command"],
    ["helper.test.ts", false, "samsa/client", "retry"],
    ["packing.test.ts", true, "samsa/client", "package"],
    ["program.test.ts", false, "samsa/client", "retry"],
    ["public.test.ts", true, "samsa/client"],
    ["seeds.test.ts", false],
  ]);
});

test("in the copy, the tests and the command use the package, and no code of the release's product is left", () => {
  const copy = join(directory, "copy");
  cpSync(root, copy, { recursive: true });
  write(join(copy, "node_modules", packageAlias), {
    "package.json": '{ "type": "module", "exports": { "./client": "./client.js" } }',
    "client.js": 'export const open = () => "new client"; export const driver = "new driver";',
    "bin/samsa.js": 'console.log("new command");',
  });
  replaceProduct(sources, [join(root, tests, "public.test.ts")], copy);
  const run = (path: string): string => execFileSync(process.execPath, [path], { cwd: copy, encoding: "utf8" });
  assert.equal(run(`${tests}/public.test.ts`), "new client new driver 1\n");
  assert.equal(run("packages/samsa/src/main.ts"), "new command\n");
  for (const path of glob("packages/**/*.ts", { cwd: copy }))
    assert.doesNotMatch(readFileSync(join(copy, path), "utf8"), /"old /, path);
});
