/** Reads the TypeScript programs of a page. A `text` block directly after code is its output. */

export interface Program {
  readonly code: string;
  readonly output: string;
  /** The name of a program that the page's steps save and run. */
  readonly file: string | undefined;
}

/** The guides whose programs `programs.slow.test.ts` compiles and runs. */
export const guidesWithPrograms = [
  "client",
  "commits",
  "concurrency",
  "consumers",
  "duplicates",
  "erasing",
  "event-time",
  "from-bullmq",
  "no-records",
  "producing",
  "queues",
  "replay",
  "retries",
  "schema-changes",
  "share-groups",
  "sql",
  "sql-programs",
  "streaming-answers",
  "streams",
  "streams-debugging",
  "streams-joins",
  "streams-processors",
  "streams-running",
  "streams-windows",
  "topic-tables",
  "transactions",
  "typed-events",
];

/** A block that does not import Samsa is a fragment, unless the page says that its blocks form one program. */
export function programsOf(page: string): Program[] {
  const matches = page.matchAll(/(?:<!-- file (\S+) -->\n)?```ts\n(.*?)```(?:\n\n```text\n(.*?)```)?/gs);
  const blocks = Array.from(matches, ([, file, code = "", output = ""]) => ({ file, code, output }));
  if (!page.includes("The code blocks of this page form one program."))
    return blocks.filter(({ file, code }) => file !== undefined || code.includes('"samsa/'));
  const joined = (part: "code" | "output"): string => blocks.map((block) => block[part]).join("");
  return [{ file: undefined, code: joined("code"), output: joined("output") }];
}
