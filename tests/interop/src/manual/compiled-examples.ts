/** Compiles the examples of documentation pages with strict settings before they run. */
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { library } from "../../../../packages/samsa/tools/library.mjs";
import { run } from "../processes.ts";
import { manualRoot } from "./manual-root.ts";
import { type Program, programsOf } from "./programs.ts";

const root = join(import.meta.dirname, "..", "..", "..", "..");
const sources: Readonly<Record<string, string>> = library;
const compilerOptions =
  "--strict --noUncheckedIndexedAccess --noEmit --module nodenext --target esnext --types node --allowImportingTsExtensions --skipLibCheck";

export interface CompiledProgram extends Program {
  readonly path: string;
}

/** Returns the programs in the order of the pages, whose paths are relative to the repository's root. */
export async function compileExamples(
  pages: readonly string[],
  bootstrapServers: string,
  directory: string,
): Promise<CompiledProgram[]> {
  mkdirSync(join(directory, "node_modules", "@types"), { recursive: true });
  for (const name of ["@types/node", "zod"])
    symlinkSync(join(root, "node_modules", name), join(directory, "node_modules", name));
  const compiled = pages.flatMap((page) => {
    const programs = programsOf(readFileSync(join(manualRoot, page), "utf8"));
    assert(programs.length > 0, `${page} has no program`);
    return programs.map((program, index) => {
      const path = join(directory, program.file ?? `${page.replaceAll("/", "-")}-${index + 1}.mts`);
      const code = program.code.replaceAll(/"samsa\/(\w+)"/g, (_, entry) => JSON.stringify(sources[entry]));
      writeFileSync(path, code.replaceAll("127.0.0.1:9092", bootstrapServers), { flag: "wx" });
      return { ...program, path };
    });
  });
  const compiler = join(root, "node_modules/typescript/bin/tsc");
  const paths = compiled.map(({ path }) => path);
  await run(process.execPath, [compiler, ...compilerOptions.split(" "), ...paths], { cwd: directory });
  return compiled;
}
