/**
 * Project rules that no linter can check: the dependencies and exports of packages, the purpose at the top of each source
 * file, and links and paths in the docs. Also checks that the lint rules work.
 */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { extname, join } from "node:path";
import { test } from "node:test";
import { isolatedDeclarationSync } from "rolldown/experimental";
import { glob } from "./glob.ts";
import { findFileCycles, findImportCycles, findUpwardImports, folderOf } from "./import-circles.ts";
import { filesOfTier, testFiles } from "./tests/tiers.ts";

const root = join(import.meta.dirname, "..");

interface PackageJson {
  name: string;
  dependencies?: Record<string, string>;
  devDependencies?: Record<string, string>;
  optionalDependencies?: Record<string, string>;
  exports?: Record<string, unknown>;
}

function packageJson(path: string): PackageJson {
  return JSON.parse(readFileSync(join(root, path), "utf8")) as PackageJson;
}

/** The rows between the `import table` marks of docs/internals/architecture.md: package → packages it may import. */
function importTable(): Map<string, Set<string>> {
  const text = readFileSync(join(root, "docs/internals/architecture.md"), "utf8");
  const block = /<!-- import table -->\s*```\n([\s\S]*?)```/.exec(text)?.[1];
  assert(block !== undefined, "docs/internals/architecture.md has no import table");
  const rows = new Map<string, Set<string>>();
  for (const line of block.trim().split("\n")) {
    const match = /^(\S+)\s+→\s*(.*)$/.exec(line);
    assert(match?.[1] !== undefined && match[2] !== undefined, `not a row of the import table: ${line}`);
    rows.set(match[1], new Set(match[2] === "nothing" ? [] : match[2].split(/\s+/)));
  }
  return rows;
}

const packageFolders = glob("packages/*/package.json", { cwd: root }).map((path) => path.split("/")[1] ?? "");

test("each package's dependencies match its row of the import table", () => {
  const table = importTable();
  assert.deepEqual([...table.keys()].sort(), [...packageFolders].sort());
  for (const packageFolder of packageFolders) {
    const dependencies = Object.keys(packageJson(`packages/${packageFolder}/package.json`).dependencies ?? {})
      .filter((name) => name.startsWith("@samsa/") || name === "samsa")
      .map((name) => name.replace("@samsa/", ""));
    assert.deepEqual(
      dependencies.sort(),
      [...(table.get(packageFolder) ?? [])].sort(),
      `packages/${packageFolder}/package.json`,
    );
  }
});

test("the npm package depends on exactly the native modules that its bundles do not contain", () => {
  const native = ["protocol", "streams"]
    .flatMap((packageFolder) =>
      Object.entries(packageJson(`packages/${packageFolder}/package.json`).dependencies ?? {}),
    )
    // `fzstd` has no native code, so it is in the bundles.
    .filter(([name]) => !name.startsWith("@samsa/") && name !== "fzstd")
    // Its JavaScript is in the bundles.
    .flatMap(([name, version]) =>
      name === "lmdb"
        ? Object.entries(packageJson("node_modules/lmdb/package.json").optionalDependencies ?? {})
        : [[name, version]],
    );
  const { dependencies, optionalDependencies } = packageJson("package.json");
  assert.equal(dependencies, undefined);
  assert.deepEqual(optionalDependencies, Object.fromEntries(native.sort()));
});

test("dependencies.md lists exactly the dependencies of all packages", () => {
  const files = glob(["package.json", "{packages,tests}/*/package.json", "bench/package.json"], { cwd: root });
  const used = files.map(packageJson).flatMap((each) => Object.keys({ ...each.dependencies, ...each.devDependencies }));
  const page = readFileSync(join(root, "docs/internals/dependencies.md"), "utf8");
  const listed = [...page.matchAll(/^\| (`.*?) \|/gm)].flatMap(
    ([, cell = ""]) => cell.match(/(?<=`)[^`, ]+(?=`)/g) ?? [],
  );
  const isOther = (name: string) => !/^(@samsa\/|samsa$|@types\/)/.test(name);
  const without = (names: string[], others: string[]) =>
    names.filter((name) => isOther(name) && !others.includes(name));
  assert.deepEqual(without(used, listed), [], "missing on the page");
  assert.deepEqual(without(listed, used), [], "listed but not used");
});

test("no dependency of the npm package has an install script, which pnpm refuses", () => {
  const locked = JSON.parse(readFileSync(join(root, "package-lock.json"), "utf8")) as {
    packages: Record<string, PackageJson & { hasInstallScript?: boolean }>;
  };
  const names = new Set(Object.keys(packageJson("package.json").optionalDependencies ?? {}));
  for (const name of names) {
    const { hasInstallScript, dependencies, optionalDependencies } = locked.packages[`node_modules/${name}`] ?? {};
    assert.equal(hasInstallScript, undefined, name);
    for (const needed of Object.keys({ ...dependencies, ...optionalDependencies })) names.add(needed);
  }
});

/**
 * Generated, with one codec per file. Node would read the whole list again at each import, which would take a third of
 * a start.
 */
const generatedExports = "./messages/*";

test("exports have no wildcards, and their files exist", () => {
  for (const packageFolder of packageFolders) {
    for (const [entry, target] of Object.entries(packageJson(`packages/${packageFolder}/package.json`).exports ?? {})) {
      if (entry === generatedExports) continue;
      assert(!entry.includes("*"), `${packageFolder}: wildcard export ${entry}`);
      const files = typeof target === "string" ? [target] : Object.values(target as Record<string, string>);
      for (const file of files)
        assert(existsSync(join(root, "packages", packageFolder, file)), `${packageFolder}: ${entry} → ${file}`);
    }
  }
});

test("every source file starts with a comment on its purpose", () => {
  const without = glob(
    ["packages/*/src/**/*.ts", "packages/*/generator/*.ts", "tests/*/src/**/*.ts", "bench/src/**/*.ts", "tools/*.ts"],
    {
      cwd: root,
    },
  )
    .filter((path) => !path.endsWith("index.ts") && !path.includes("/messages/"))
    .filter((path) => !/^(#!.*\n)?\/[*/]/.test(readFileSync(join(root, path), "utf8")));
  assert.deepEqual(without, []);
});

test("the folders of a package import only from folders in lower layers", (context) => {
  for (const packageFolder of packageFolders)
    assert.deepEqual(findImportCycles(join(root, "packages", packageFolder, "src")), [], packageFolder);
  const path = mkdtempSync(join(tmpdir(), "samsa-circle-"));
  context.after(() => rmSync(path, { recursive: true }));
  for (const [folder, other] of [
    ["up", "down"],
    ["down", "up"],
  ] as const) {
    mkdirSync(join(path, folder));
    writeFileSync(join(path, folder, "one.ts"), `import { one } from "../${other}/one.ts";\n`);
  }
  assert.deepEqual(findImportCycles(path), [["down", "up"]], "a circle is found");
});

test("the folders of sql import only those above them in its README, types included", () => {
  const src = join(root, "packages/sql/src");
  const table = /^\| folder \| .*?\n\n/ms.exec(readFileSync(join(src, "../README.md"), "utf8"))?.[0] ?? "";
  const order = Array.from(table.matchAll(/^\| `([\w./-]+?)\/?`/gm), ([, folder = ""]) => folder);
  const folders = glob("*/**/*.ts", { cwd: src }).map((path) => folderOf(path, order));
  assert.deepEqual(order.toSorted(), [...new Set(folders)].sort());
  assert.deepEqual(findUpwardImports(src, order), []);
});

const sqlReadmeWordsMax = 1200;

test("the README of sql stays a short map", () => {
  const words = readFileSync(join(root, "packages/sql/README.md"), "utf8").trim().split(/\s+/).length;
  assert(words <= sqlReadmeWordsMax, `${words} words: move the details of a folder to its entry file`);
});

/** The largest is the binder of PostgreSQL's expressions, which is recursive because subqueries are. */
const sqlCycleFilesMax = 9;

test("the cycles among the files of sql are small, types included", () => {
  const large = findFileCycles(join(root, "packages/sql/src")).filter(({ length }) => length > sqlCycleFilesMax);
  assert.deepEqual(large, [], "move a type down, or declare the few members that a file uses");
});

test("an import of a type is found if it goes upwards within a layer or closes a cycle", (context) => {
  const src = mkdtempSync(join(tmpdir(), "samsa-types-"));
  context.after(() => rmSync(src, { recursive: true }));
  for (const folder of ["low", "high"]) mkdirSync(join(src, "layer", folder), { recursive: true });
  writeFileSync(join(src, "layer/low/a.ts"), 'import type { B } from "../high/b.ts";\n');
  writeFileSync(join(src, "layer/high/b.ts"), 'import { a } from "../low/a.ts";\n');
  assert.deepEqual(findUpwardImports(src, ["layer/low", "layer/high"]), ["layer/low/a.ts → layer/high/b.ts"]);
  assert.deepEqual(findFileCycles(src), [["layer/high/b.ts", "layer/low/a.ts"]]);
});

test("private members use #names; only constructors use the private keyword", () => {
  const marked = glob("{packages,tests,bench,tools}/**/*.ts", {
    cwd: root,
    exclude: ["**/node_modules/**"],
  }).flatMap((path) =>
    Array.from(
      readFileSync(join(root, path), "utf8").matchAll(/^\s+private (?!constructor\b).*$/gm),
      ([line]) => `${path}:${line}`,
    ),
  );
  assert.deepEqual(marked, []);
});

test("the lint rules refuse I/O that bypasses World, and type checks that fail in other JavaScript realms", () => {
  const probe = [
    'import { readFileSync } from "node:fs";',
    "export const chance = Math.random() + Date.now();",
    "export const timeout = AbortSignal.timeout(5);",
    "export const isError = (value: unknown) => value instanceof Error;",
    "export type Probe = typeof readFileSync;",
  ].join("\n");
  // The other checks run at the same time, and must not see the probe.
  const copy = mkdtempSync(join(tmpdir(), "samsa-lint-"));
  for (const name of ["biome.json", ".gitignore", "tools/lint"])
    cpSync(join(root, name), join(copy, name), { recursive: true });
  mkdirSync(join(copy, "packages/log/src"), { recursive: true });
  const path = join(copy, "packages/log/src/lint-probe.ts");
  writeFileSync(path, probe);
  let output = "";
  try {
    const biome = [join(root, "node_modules/@biomejs/biome/bin/biome"), "lint", "--max-diagnostics=50", "packages"];
    const result = spawnSync(process.execPath, biome, { cwd: copy, encoding: "utf8" });
    output = result.stdout + result.stderr;
  } finally {
    rmSync(copy, { recursive: true });
  }
  const count = (text: string) => output.split(text).length - 1;
  assert(count("noRestrictedImports") >= 1, "node:fs must be refused");
  assert(count("noRestrictedGlobals") >= 1, "Date must be refused");
  assert(count("use the seams of env") >= 2, "Math.random and AbortSignal.timeout must be refused");
  assert(count("not true of another realm's") >= 1, "instanceof Error must be refused");
});

/**
 * Returns generators with a `maxLength` but without a size: fast-check then generates at most twice `minLength` plus
 * ten items, so a property over "up to 200 changes" would never see eleven.
 */
function lengthsNeverReached(text: string): string[] {
  const objects = [...text.matchAll(/\{[^{}]*\bmaxLength:[^{}]*\}/g)].map(([object]) => object);
  return objects.filter((object) => {
    if (/\bsize:/.test(object)) return false;
    const most = Number(/\bmaxLength: ([\d_]+)/.exec(object)?.[1]?.replaceAll("_", "") ?? Number.POSITIVE_INFINITY);
    return most > 2 * Number(/\bminLength: (\d+)/.exec(object)?.[1] ?? 0) + 10;
  });
}

test("property tests generate values up to their maximum length", () => {
  assert.deepEqual(
    lengthsNeverReached("{ maxLength: 10 } { minLength: 1, maxLength: 12 } { maxLength: 11, size: 'max' }"),
    [],
  );
  assert.equal(lengthsNeverReached("{ maxLength: 11 } { minLength: 1, maxLength: 13 } { maxLength: most }").length, 3);
  const found = glob(["packages/*/{src,tools,generator}/**/*.ts", "{tests,bench}/**/src/**/*.ts"], { cwd: root })
    .filter((path) => !path.includes("node_modules"))
    .map((path) => ({ path, text: readFileSync(join(root, path), "utf8") }))
    // Schemas have a `maxLength`, too, which is not meant.
    .filter(({ text }) => text.includes('"fast-check"'))
    .flatMap(({ path, text }) => lengthsNeverReached(text).map((object) => `${path}: ${object}`));
  assert.deepEqual(found, [], 'without size: "max" fast-check stops at twice minLength and ten more');
});

/** Returns the files that have `pattern`. This file has each pattern itself. */
function filesWith(pattern: RegExp, files: readonly string[]): string[] {
  return files.filter(
    (file) => file !== "tools/house-rules.test.ts" && pattern.test(readFileSync(join(root, file), "utf8")),
  );
}

test("tests take their random choices from the seeds", () => {
  const unseeded = /Math\.random|import \{[^}]*\brandomInt\b[^}]*\} from "node:crypto"/;
  const files = [...testFiles, ...glob("tests/*/src/**/*.ts", { cwd: root })];
  assert.deepEqual(filesWith(unseeded, files), [], "use @samsa/env/seeds");
});

test("quick tests do not measure real time", () => {
  const measured = /performance\.now\(\)|process\.hrtime|Date\.now\(\) - \w*(start|before|began)/i;
  assert.deepEqual(filesWith(measured, filesOfTier("quick")), [], "count the work, or move the test to a slow file");
});

test("no page has the markers of a merge conflict", () => {
  const pages = glob(["*.md", "docs/**/*.md", "{packages,tests,examples}/*/*.md", "bench/**/*.md"], { cwd: root });
  assert.deepEqual(filesWith(/^(<{7}|>{7}) /m, pages), []);
});

/** The anchors that GitHub generates for headings, and those of moved sections. */
function anchorsOf(page: string): Set<string> {
  const headings = [...page.matchAll(/^#+ (.+)$/gm)].map(([, heading]) => heading ?? "");
  const ofHeadings = headings.map((heading) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, "")
      .replaceAll(" ", "-"),
  );
  return new Set([...ofHeadings, ...Array.from(page.matchAll(/<a id="([^"]+)">/g), ([, id]) => id ?? "")]);
}

test("links in the docs are valid", () => {
  const dead: string[] = [];
  for (const file of glob(
    [
      "*.md",
      "docs/**/*.md",
      "packages/*/*.md",
      "packages/*/src/**/*.md",
      "tests/**/*.md",
      "bench/*.md",
      "examples/*/*.md",
    ],
    {
      cwd: root,
    },
  )) {
    if (file.includes("node_modules")) continue;
    for (const [, target = "", anchor] of readFileSync(join(root, file), "utf8").matchAll(
      /\]\(([^)#\s]*)(?:#([^)\s]+))?[^)]*\)/g,
    )) {
      if (/^[a-z]+:/.test(target)) continue;
      const page = target === "" ? join(root, file) : join(root, file, "..", target);
      const isThere = existsSync(page) && (anchor === undefined || anchorsOf(readFileSync(page, "utf8")).has(anchor));
      if (!isThere) dead.push(`${file}: ${target}${anchor === undefined ? "" : `#${anchor}`}`);
    }
  }
  assert.deepEqual(dead, []);
});

test("paths in code spans of the docs exist", () => {
  const pages = glob(["*.md", "docs/**/*.md", "{packages,tests}/*/*.md", "bench/*.md"], { cwd: root });
  const paths = pages.flatMap((page) => {
    const text = readFileSync(join(root, page), "utf8").replaceAll(/^```[\s\S]*?^```/gm, "");
    const whole = Array.from(text.matchAll(/`((?:packages|tests|tools|bench|docs)\/[^`\s]+)`/g), ([, path]) => path);
    const [, base, rest = ""] = /Paths are below `(.+?)`(.*)/s.exec(text) ?? [];
    const partial = Array.from(rest.matchAll(/`([\w/-]+\/(?:[\w.-]+\.ts)?)`/g), ([, path]) => path);
    const below = partial.filter((path) => !whole.includes(path)).map((path) => `${base}/${path}`);
    return [...whole, ...below].map((path) => ({ page, path }));
  });
  const isThere = (cwd: string, path: string) => glob(path.replaceAll(/<\w+>/g, "*"), { cwd }).length > 0;
  // The map of a package also names paths below that package.
  const missing = paths.filter(({ page, path = "" }) => !isThere(root, path) && !isThere(join(root, page, ".."), path));
  assert.deepEqual(missing, []);
  assert(paths.length > 10, "there are such paths");
});

test("references from sources to pages and headings of the docs are valid", () => {
  const missing: string[] = [];
  for (const file of glob(
    ["{packages,tests}/*/{src,generator,tools}/**/*.{ts,mjs}", "{bench/src,tools}/**/*.{ts,mjs}"],
    { cwd: root },
  )) {
    for (const [named, page, anchor] of readFileSync(join(root, file), "utf8").matchAll(
      /\b(docs\/[\w/.-]+\.md)(?:#([\w-]+))?/g,
    )) {
      const path = join(root, page ?? "");
      const isThere = existsSync(path) && (anchor === undefined || anchorsOf(readFileSync(path, "utf8")).has(anchor));
      if (!isThere) missing.push(`${file}: ${named}`);
    }
  }
  assert.deepEqual(missing, []);
});

test("the README of a package lists each file and folder of its src, and only these", () => {
  const wrong: string[] = [];
  for (const folder of glob(["packages/*", "tests/*", "bench"], { cwd: root })) {
    const cwd = join(root, folder);
    const text = readFileSync(join(cwd, "README.md"), "utf8").replaceAll(/```[\s\S]*?```/g, "");
    const named = new Set([...text.matchAll(/([\w.-]+\.(?:ts|mjs))\b/g)].map(([, name]) => name ?? ""));
    for (const entry of readdirSync(join(cwd, "src"), { withFileTypes: true })) {
      if (entry.name === "index.ts" || entry.name.endsWith(".test.ts")) continue;
      const isNamed = entry.isDirectory() ? text.includes(`${entry.name}/`) : named.has(entry.name);
      if (!isNamed) wrong.push(`${folder}/README.md does not name src/${entry.name}`);
    }
    const there = glob("{src,generator,tools}/**/*.{ts,mjs}", { cwd }).map((path) => path.split("/").at(-1));
    for (const name of named) if (!there.includes(name)) wrong.push(`${folder}/README.md names ${name}`);
  }
  assert.deepEqual(wrong, []);
});

/** Returns the file that an import refers to; undefined if it is not in this repository. */
function importedFile(name: string, from: string): string | undefined {
  if (name.startsWith(".")) return join(from, "..", name);
  const [, packageFolder, entry] = /^@samsa\/([^/]+)(.*)$/.exec(name) ?? [];
  if (packageFolder === undefined) return undefined;
  const target = packageJson(`packages/${packageFolder}/package.json`).exports?.[`.${entry}`];
  return typeof target === "string" ? join("packages", packageFolder, target) : undefined;
}

test("exports have explicit types, because declarations are generated for each file separately", () => {
  const files = new Set(
    ["client", "streams", "registry", "samsa"].map((packageFolder) => `packages/${packageFolder}/src/index.ts`),
  );
  const wrong: string[] = [];
  const options = { stripInternal: true };
  for (const path of files) {
    const { code, errors } = isolatedDeclarationSync(path, readFileSync(join(root, path), "utf8"), options);
    wrong.push(...errors.map(({ message }) => `${path}: ${message}`));
    // A declaration imports only what its types need.
    for (const [, name = ""] of code.matchAll(/ from "([^"]+)"/g)) {
      const file = importedFile(name, path);
      if (file !== undefined) files.add(file);
    }
  }
  assert(files.size > 100);
  assert.deepEqual(wrong, []);
});

test("the source text that each injected bug replaces exists exactly once", () => {
  const wrong: string[] = [];
  let count = 0;
  for (const path of glob("tests/crash/src/*mutants*.ts", { cwd: root })) {
    const text = readFileSync(join(root, path), "utf8");
    const folders = new Map(
      [...text.matchAll(/^const (\w+) = "([^"]+)";$/gm)].map(([, name, folder]) => [name, folder]),
    );
    for (const [, , path = "", , quoted = ""] of text.matchAll(/file: (["`])(.+?)\1,\s+from: (["'])(.+?)\3,\s+to:/g)) {
      const file = path.replace(/\$\{(\w+)\}/, (_, name: string) => folders.get(name) ?? "");
      const from = quoted.replaceAll("\\n", "\n");
      if (readFileSync(join(root, file), "utf8").split(from).length !== 2) wrong.push(`${path}: ${from}`);
      count++;
    }
  }
  assert(count > 20);
  assert.deepEqual(wrong, []);
});

test("the files that a reader of the README creates in a clone are ignored by git, so that they are not linted", () => {
  const readme = readFileSync(join(root, "README.md"), "utf8");
  const files = [...readme.matchAll(/(?:<!-- file|\.mjs >) (\S+)/g)].map(([, name = ""]) => name);
  assert(files.length > 0);
  const patterns = readFileSync(join(root, ".gitignore"), "utf8").split(/\r?\n/);
  for (const file of files) assert(patterns.includes(`/*${extname(file)}`), file);
});
