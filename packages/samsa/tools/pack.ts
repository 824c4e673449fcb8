/**
 * Builds the packages and packs them as npm publishes them, into the current directory or into DIRECTORY: `samsa`, with
 * everything in it, `@samsa/client`, for those who need no broker, and `@samsa/kafkajs`.
 *
 *   npm run pack [-- [--executable] DIRECTORY]
 *
 * `--executable` also builds the program `samsa`, which needs no Node.
 *
 * Entries of package.json that only development needs are removed: for a `prepare` script without effect, npm would
 * warn everybody who installs the file.
 */
import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, posix, resolve } from "node:path";
import { parseArgs } from "node:util";
import { documentFiles } from "../../console/tools/manual/sources.mjs";
import { root } from "./bundling.mjs";
import { buildExecutable } from "./executable.ts";
import { lmdbLinuxPackages, writeLmdbBuilds } from "./lmdb-builds.ts";
import { stageAndPackNpmPackage } from "./pack-staged.ts";
import { writePackedDocuments } from "./packed-documents.ts";
import { buildReadable } from "./stack-traces.mjs";

const { values, positionals } = parseArgs({ options: { executable: { type: "boolean" } }, allowPositionals: true });
const calledFrom = process.env.INIT_CWD ?? process.cwd();
const destination = resolve(calledFrom, positionals[0] ?? ".");

// The clone's own dist/ stays as it is, because programs may be using it.
const dist = mkdtempSync(join(tmpdir(), "samsa-build-"));
process.once("exit", () => rmSync(dist, { recursive: true, force: true }));
execFileSync(process.execPath, [join(import.meta.dirname, "build.mjs"), "--outdir", dist], { stdio: "inherit" });
const { scripts, workspaces, devDependencies, overrides, ...samsa } = JSON.parse(
  readFileSync(join(root, "package.json"), "utf8"),
);

const { optionalDependencies: native } = samsa;
const withBuilds = { ...samsa, optionalDependencies: without(native, (name) => lmdbLinuxPackages.includes(name)) };
stageAndPackNpmPackage({ ...withBuilds, files: [...samsa.files, "llms.txt"] }, destination, (staged) => {
  for (const name of ["bin", ...documentFiles()]) cpSync(join(root, name), join(staged, name), { recursive: true });
  writePackedDocuments(staged, samsa.description);
  cpSync(dist, join(staged, "dist"), { recursive: true });
  writeLmdbBuilds(join(staged, "dist/lmdb"));
});

const { version, license, engines } = samsa;
/** The client has no state stores. */
const optionalDependencies = without(native, (name) => name.startsWith("@lmdb/"));
const client = {
  name: "@samsa/client",
  version,
  description: "The Kafka client for Node and web pages: producers, consumers, transactions, administration",
  keywords: ["kafka", "client", "consumer", "producer"],
  license,
  type: "module",
  engines,
  main: "./client.cjs",
  types: "./client.d.cts",
  exports: { ".": samsa.exports["./client"], "./package.json": "./package.json" },
  optionalDependencies,
};

const clientGuides = [
  "producing",
  "consumers",
  "concurrency",
  "retries",
  "commits",
  "duplicates",
  "transactions",
  "no-records",
  "share-groups",
  "typed-events",
  "web-pages",
  "from-kafkajs",
  "other-clients",
];
const clientPages: ReadonlyMap<string, string> = new Map([
  ["develop/client.md", "README.md"],
  ...clientGuides.map((name) => [`develop/${name}.md`, `${name}.md`] as const),
  ["pictures/groups.svg", "groups.svg"],
  ["pictures/commit.svg", "commit.svg"],
  ["reference/api/client.md", "api.md"],
  ["reference/client.md", "client-details.md"],
  ["reference/kafkajs.md", "kafkajs.md"],
  ["reference/client-calls.md", "client-calls.md"],
]);

stageAndPackNpmPackage(JSON.parse(JSON.stringify(client).replaceAll("./dist/", "./")), destination, (staged) => {
  for (const name of ["client.d.ts", "client.d.cts", "page"])
    cpSync(join(dist, name), join(staged, name), { recursive: true });
  for (const [page, name] of clientPages) {
    // Links to pages that the package lacks become text.
    const text = readFileSync(join(root, "docs", page), "utf8").replaceAll(
      /\[([^[\]]+)\]\(([\w./-]+\.(?:md|svg))([^)]*)\)/g,
      (_, label, path, anchor) => {
        const target = clientPages.get(posix.join(page, "..", path));
        return target === undefined ? label : `[${label}](${target}${anchor})`;
      },
    );
    writeFileSync(join(staged, name), text.replaceAll('"samsa/client"', '"@samsa/client"'));
  }
  // Bundled separately, without chunks that it would share with the broker.
  const options = { entryPoints: [join(root, "packages/client/src/index.ts")] };
  buildReadable({ ...options, outfile: join(staged, "client.js"), format: "esm" });
  // Jest supports neither ES modules nor `import()` by default.
  buildReadable({
    ...options,
    outfile: join(staged, "client.cjs"),
    format: "cjs",
    supported: { "dynamic-import": false },
  });
});

execFileSync(process.execPath, [join(root, "packages/kafkajs/tools/pack.ts"), destination], { stdio: "inherit" });

if (values.executable) console.log(buildExecutable(join(destination, `samsa-${version}.tgz`)));

function without(dependencies: Readonly<Record<string, string>>, isLeftOut: (name: string) => boolean) {
  return Object.fromEntries(Object.entries(dependencies).filter(([name]) => !isLeftOut(name)));
}
