/** Writes the page of a benchmark to bench/results. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";

/** `command` is the benchmark's name, followed by its arguments. The page has that name by default. */
export function writeResults(
  command: string,
  title: string,
  markdown: string,
  page: string = command.split(" ")[0]!,
): void {
  const file = join(import.meta.dirname, `../results/${page}.md`);
  const date = new Date().toISOString().slice(0, 10);
  writeFileSync(
    file,
    `# ${title}\n\nWritten by \`npm run bench -- ${command}\` on ${date}.\n\n${markdown.trimEnd()}\n`,
  );
  console.log(`Wrote ${file}`);
}
