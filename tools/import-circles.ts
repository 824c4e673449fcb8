/** Finds imports that go upwards or in circles: folders import downwards only, as packages do. Tests are ignored. */
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { glob } from "./glob.ts";

/** The paths are below `src`. */
interface Import {
  readonly from: string;
  readonly to: string;
  readonly isOfTypes: boolean;
}

const statement =
  /^(?:import|export)\s+(?<type>type\s)?(?<names>[^;]*?)\s*from\s+"(?<from>\.[^"]+)"|import\("(?<later>\.[^"]+)"\)/gm;

/** Returns the circles among the top folders of `src` at runtime, as lists of folder names. */
export function findImportCycles(src: string): string[][] {
  return cyclesOf(
    importsIn(src)
      .filter(({ from, to, isOfTypes }) => !isOfTypes && from.includes("/") && to.includes("/"))
      .map((each) => ({ ...each, from: topOf(each.from), to: topOf(each.to) })),
  );
}

/** Returns the groups of files that all import each other, directly or not. Types count. */
export function findFileCycles(src: string): string[][] {
  return cyclesOf(importsIn(src));
}

/** Returns the imports, also of types, that go against `order`, which has the lowest folder first. */
export function findUpwardImports(src: string, order: readonly string[]): string[] {
  const rankOf = (path: string) => (path.includes("/") ? order.indexOf(folderOf(path, order)) : order.length);
  return importsIn(src)
    .filter(({ from, to }) => rankOf(from) < rankOf(to))
    .map(({ from, to }) => `${from} → ${to}`);
}

/** Returns the top folder of `path`, or the folder or file in it if `order` divides that layer. */
export function folderOf(path: string, order: readonly string[]): string {
  const isDivided = order.some((folder) => folder.startsWith(`${topOf(path)}/`));
  return isDivided ? path.split("/").slice(0, 2).join("/") : topOf(path);
}

function importsIn(src: string): Import[] {
  return glob("**/*.{ts,tsx}", { cwd: src })
    .filter((path) => !path.endsWith(".test.ts") && !/\/test-[^/]*\.ts$/.test(path))
    .flatMap((path) =>
      Array.from(readFileSync(join(src, path), "utf8").matchAll(statement), ({ groups }) => {
        const { type, names = "", from, later = "" } = groups ?? {};
        const to = posix.join(posix.dirname(path), from ?? later);
        return { from: path, to, isOfTypes: type !== undefined || areTypes(names) };
      }),
    )
    .filter(({ to }) => !to.startsWith(".."));
}

const topOf = (path: string): string => path.split("/")[0] ?? "";

/** `{ type One, type Other }` */
function areTypes(names: string): boolean {
  const each = /^\{([^}]*)\}$/.exec(names)?.[1]?.split(",") ?? [];
  const written = each.map((name) => name.trim()).filter((name) => name !== "");
  return written.length > 0 && written.every((name) => name.startsWith("type "));
}

function cyclesOf(imports: readonly Import[]): string[][] {
  const importsOf = Map.groupBy(imports, ({ from }) => from);
  const reached = new Map<string, Set<string>>();
  for (const start of importsOf.keys()) {
    const found = new Set([start]);
    for (const next of found) for (const { to } of importsOf.get(next) ?? []) found.add(to);
    reached.set(start, found);
  }
  const cycles = new Map<string, string[]>();
  for (const [start, found] of reached) {
    const cycle = [...found].filter((other) => reached.get(other)?.has(start)).sort();
    if (cycle.length > 1) cycles.set(cycle.join(), cycle);
  }
  return [...cycles.values()];
}
