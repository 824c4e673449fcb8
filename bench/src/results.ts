/** Writes the page of a benchmark to bench/results. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";

/** `command` is the benchmark's name, followed by its arguments. */
export function writeResults(command: string, title: string, markdown: string): void {
  const file = join(import.meta.dirname, `../results/${command.split(" ")[0]}.md`);
  const date = new Date().toISOString().slice(0, 10);
  writeFileSync(
    file,
    `# ${title}\n\nWritten by \`npm run bench -- ${command}\` on ${date}.\n\n${markdown.trimEnd()}\n`,
  );
  console.log(`Wrote ${file}`);
}
