/** Compiles the examples of documentation pages with strict settings before they run. */
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../processes.ts";

const root = join(import.meta.dirname, "..", "..", "..", "..");
const compilerOptions =
  "--strict --noEmit --module nodenext --target esnext --types node --allowImportingTsExtensions --skipLibCheck";

export interface ExamplesOptions {
  /** Paths relative to the repository's root. Several pages are compiled together. */
  readonly page: string | readonly string[];
  /** Only programs that import this entry point are compiled. */
  readonly entry: "client" | "streams";
  readonly bootstrapServers: string;
  readonly directory: string;
  /** Whether the page's code blocks form a single program. */
  readonly isOneProgram?: boolean;
}

/** Returns the programs' files, in the order of the pages. */
export async function compileExamples(options: ExamplesOptions): Promise<string[]> {
  const { page, entry, bootstrapServers, directory, isOneProgram = false } = options;
  const text = [page].flat().map((each) => readFileSync(join(root, each), "utf8"));
  const blocks = Array.from(text.join("\n").matchAll(/```ts\n(.*?)```/gs), ([, code = ""]) => code);
  const name = `"samsa/${entry}"`;
  const sourceOf = (_: string, part: string): string => JSON.stringify(join(root, `packages/${part}/src/index.ts`));
  const tracing = JSON.stringify(join(root, "packages/client/src/diagnostics/opentelemetry.ts"));
  mkdirSync(join(directory, "node_modules", "@types"), { recursive: true });
  symlinkSync(join(root, "node_modules/@types/node"), join(directory, "node_modules/@types/node"));
  writeFileSync(join(directory, "package.json"), '{ "type": "module" }');
  const files = (isOneProgram ? [blocks.join("\n")] : blocks)
    .filter((code) => code.includes(name))
    .map((code, index) => {
      const file = join(directory, `example-${index}.ts`);
      const local = code
        .replaceAll(/"samsa\/(client|streams)"/g, sourceOf)
        .replaceAll('"samsa/opentelemetry"', tracing);
      writeFileSync(file, local.replaceAll("127.0.0.1:9092", bootstrapServers));
      return file;
    });
  const compiler = join(root, "node_modules/typescript/bin/tsc");
  await run(process.execPath, [compiler, ...compilerOptions.split(" "), ...files], { cwd: directory });
  return files;
}
