/** The manual's pages stay short, and its guides stay tested. tools/house-rules.test.ts checks its links. */
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { test } from "node:test";
import { outboxStatements } from "@samsa/client";
import { guidesWithPrograms } from "./programs.ts";
import { stepsOf } from "./steps.ts";

const root = join(import.meta.dirname, "../../../..");
const read = (page: string): string => readFileSync(join(root, page), "utf8");
const wordCount = (text: string): number => text.trim().split(/\s+/).length;
const docs = globSync("docs/**/*.md", { cwd: root }).map((page) => page.replaceAll("\\", "/"));
const pages = ["README.md", "CHANGELOG.md", ...docs];
/** The changelog is a reference, too: it must have one upgrade step for each break, however many there are. */
const outsideReference = pages.filter((page) => !page.startsWith("docs/reference/") && page !== "CHANGELOG.md");

test("outside the reference, no page exceeds 2,000 words", () => {
  const long = outsideReference.filter((page) => wordCount(read(page).replaceAll("|", "")) > 2000);
  assert.deepEqual(long, []);
});

test("paragraphs, list items and table cells have fewer than 100 words", () => {
  for (const page of pages) {
    const prose = read(page).replaceAll(/^```.*?^```/gms, "");
    for (const part of prose.split(/\n\n|\n *(?:-|\d+\.) |\|/)) assert(wordCount(part) < 100, `${page}: ${part}`);
  }
});

test("the index leads with a dozen pages, and links to the contents", () => {
  const [lead = ""] = read("docs/README.md").split("\n## ");
  assert.equal(lead.match(/^\|.*\.md\) \|$/gm)?.length, 12);
  assert(lead.includes("(contents.md)"));
});

test("docs/contents.md links to every page", () => {
  const contents = read("docs/contents.md");
  for (const page of docs.filter((each) => each !== "docs/contents.md"))
    assert(contents.includes(`(${page.slice("docs/".length)})`), page);
});

test("docs/contents.md has a sentence for each guide", () => {
  const contents = read("docs/contents.md");
  for (const page of docs.filter((each) => /^docs\/(start|develop|operate)\//.test(each)))
    assert.match(contents, new RegExp(`\\(${page.slice("docs/".length)}\\): [A-Z].+\\.$`, "m"));
});

test("each guide has tested steps, unless it is listed here", () => {
  const examplesInOtherTests = [
    ...guidesWithPrograms,
    "event-sourcing",
    "events-and-jobs",
    "migrations",
    "from-kafkajs",
    "streams-examples",
    "testing",
  ];
  const needOtherSystems = [
    "to-production",
    "restoring-a-machine",
    "compose",
    "docker",
    "platforms",
    "production",
    "apache-kafka",
    "copies",
  ];
  const withoutSteps = ["capacity", "concepts", "glossary", "health", "other-clients", "server-access"];
  const runAsDrills = ["standby"];
  const listed = [...examplesInOtherTests, ...runAsDrills, ...needOtherSystems, ...withoutSteps];
  for (const page of docs.filter((each) => /^docs\/(start|develop|operate)\//.test(each)))
    assert(stepsOf(read(page)).length > 0 || listed.includes(basename(page, ".md")), page);
});

test("the guide to events and jobs has the statements of the outbox", () => {
  assert(read("docs/develop/events-and-jobs.md").includes(outboxStatements.join("\n")));
});

test("the fragments of the guide to streaming answers are the code of its example", () => {
  const unindented = (code: string): string => code.replaceAll(/^ +/gm, "");
  const example = unindented(globSync("examples/answers/*.{ts,html}", { cwd: root }).map(read).join(""));
  const blocks = read("docs/develop/streaming-answers.md").matchAll(/```[jt]s\n(?!import)(.*?)```/gs);
  const fragments = Array.from(blocks, ([, code = ""]) => unindented(code));
  assert(fragments.length > 0);
  for (const fragment of fragments) assert(example.includes(fragment), fragment);
});
