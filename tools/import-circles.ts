/** Finds folders that import each other in circles at runtime: folders import downwards only, as packages do. */
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { glob } from "./glob.ts";

type Imports = ReadonlyMap<string, ReadonlySet<string>>;

const statement =
  /^(?:import|export)\s+(?<type>type\s)?(?<names>[^;]*?)\s*from\s+"(?<from>\.[^"]+)"|import\("(?<later>\.[^"]+)"\)/gm;

/** Returns the circles among the top folders of `src`, as lists of folder names. Tests and types are ignored. */
export function findImportCycles(src: string): string[][] {
  const imports = importsBetweenFolders(src);
  const above = new Map([...imports.keys()].map((folder) => [folder, reachedFrom(folder, imports)]));
  const circles = new Map<string, string[]>();
  for (const folder of imports.keys()) {
    const circle = [...(above.get(folder) ?? [])].filter((other) => above.get(other)?.has(folder)).sort();
    if (circle.length > 0) circles.set(circle.join(), circle);
  }
  return [...circles.values()];
}

/** Returns the imports that go against the order of `layers`, the lowest first, and the folders that it lacks. */
export function findUpwardImports(src: string, layers: readonly string[]): string[] {
  return [...importsBetweenFolders(src)].flatMap(([folder, imported]) =>
    [...imported]
      .filter((other) => !layers.includes(other) || layers.indexOf(other) > layers.indexOf(folder))
      .map((other) => `${folder} → ${other}`),
  );
}

function importsBetweenFolders(src: string): Imports {
  const imports = new Map<string, Set<string>>();
  for (const path of glob("**/*.{ts,tsx}", { cwd: src })) {
    if (!path.includes("/") || path.endsWith(".test.ts") || /\/test-[^/]*\.ts$/.test(path)) continue;
    const folder = topOf(path);
    for (const { groups } of readFileSync(join(src, path), "utf8").matchAll(statement)) {
      const { type, names = "", from, later = "" } = groups ?? {};
      const imported = posix.join(posix.dirname(path), from ?? later);
      if (type !== undefined || isOfTypes(names) || !imported.includes("/") || imported.startsWith("..")) continue;
      if (topOf(imported) !== folder) imports.set(folder, (imports.get(folder) ?? new Set()).add(topOf(imported)));
    }
  }
  return imports;
}

const topOf = (path: string): string => path.split("/")[0] ?? "";

/** `{ type One, type Other }` */
function isOfTypes(names: string): boolean {
  const each = /^\{([^}]*)\}$/.exec(names)?.[1]?.split(",") ?? [];
  const written = each.map((name) => name.trim()).filter((name) => name !== "");
  return written.length > 0 && written.every((name) => name.startsWith("type "));
}

function reachedFrom(folder: string, imports: Imports): Set<string> {
  const reached = new Set<string>();
  const left = [folder];
  for (let next = left.pop(); next !== undefined; next = left.pop())
    for (const other of imports.get(next) ?? []) {
      if (reached.has(other)) continue;
      reached.add(other);
      left.push(other);
    }
  return reached;
}
