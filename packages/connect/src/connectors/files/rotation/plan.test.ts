/** What a poll does with its offsets and the files that it finds. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ListedFile } from "../file-glob.ts";
import { type FileOffset, plan, type Question } from "./plan.ts";

const nowMs = 100_000;

/**
 * An offset is `NAME ID READ [ORIGIN]`, and a file `NAME ID CONTENT [SECONDS]`: when it was written, of 100. The id `-`
 * is that of an offset of Kafka's FileStreamSource.
 */
type Case = readonly [title: string, pattern: RegExp, offsets: string, files: string, steps: string];

const log = /^a\.log$/;
const all = /^a\.log/;
// biome-ignore format: a table
const cases: readonly Case[] = [
  ["a new file is added", log, "", "a.log 1 x", "add a.log"],
  ["a file that has grown stays", log, "a.log 1 x", "a.log 1 xy", "stay a.log"],
  ["an offset without an id stays in its file", log, "a.log - x", "a.log 1 xy", "stay a.log"],
  ["a deleted file is lost", log, "a.log 1 x", "", "lose a.log"],
  ["an overwritten file is read again", log, "a.log 1 x", "a.log 1 yy", "lose a.log, add a.log"],
  ["a renamed log is followed", log, "a.log 1 x", "a.log 2 z, a.log.1 1 xy", "move a.log a.log.1, add a.log"],
  ["a truncated log continues in its copy", log, "a.log 1 x", "a.log 1 z, a.log.1 2 xy", "move a.log a.log.1, add a.log"],
  ["a log does not continue in a file with other bytes", log, "a.log 1 x", "a.log 1 z, a.log.1 2 y", "lose a.log, add a.log"],
  ["a saved file continues in its longer copy", log, "a.log 1 x", "a.log 2 xy, a.log~ 1 x", "move a.log a.log"],
  ["the oldest rotation moves first", all, "a.log 1 x, a.log.1 2 w a.log", "a.log.1 1 x 20, a.log.2 2 w 10", "move a.log.1 a.log.2, move a.log a.log.1"],
  ["a rotation that was never seen is read", log, "a.log 1 x", "a.log.1 2 y 20, a.log.2 1 x 10, a.log.3 3 w 5", "move a.log a.log.2, rotated a.log.1"],
  ["another program's log is not read", log, "a.log 1 x", "a.log.1 1 x 10, a-2.log 2 y 20", "move a.log a.log.1"],
  ["a later rotation without a current log is read", log, "a.log-1 1 x a.log", "a.log-1 1 x 10, a.log-2 2 y 20", "stay a.log-1, rotated a.log-2"],
  ["a copy of a rotated log is not read", log, "a.log-1 1 x a.log", "a.log-1 1 x 10, a.log-2 2 x 20", "stay a.log-1"],
  ["a fresh copy waits for the truncation", all, "a.log 1 x", "a.log 1 x, a.log.1 2 x 99", "stay a.log"],
  ["an old copy is added", all, "a.log 1 x", "a.log 1 x, a.log.1 2 x 50", "stay a.log, add a.log.1"],
  ["one numbered copy is followed", log, "a.log 1 x", "a.log 1 z 20, a.1.log 2 x 10", "move a.log a.1.log, add a.log"],
  ["two numbered copies are not followed", log, "a.log 1 x", "a.log 1 z 20, a.1.log 2 x 10, a.2.log 3 x 10", "lose a.log, add a.log"],
  ["a file with two names is added once", /log/, "", "a.log 1 x, b.log 1 x", "add a.log"],
  ["a link and its target keep one offset", /log/, "a.log - x, b.log - x", "a.log 1 x, b.log 1 x", "stay a.log, forget b.log"],
  ["a half stored rotation is completed", log, "a.log 1 x, a.log.1 1 xy a.log", "a.log.1 1 xy", "stay a.log.1, outdated a.log a.log.1"],
];

const rowsOf = (text: string): string[][] => (text === "" ? [] : text.split(", ").map((row) => row.split(" ")));

type Offset = FileOffset & { readonly read: string };

function offsetOf([filename = "", id, read = "", origin = filename]: readonly string[]): Offset {
  const state = { behindBytes: 0, unreadSinceMs: undefined, isMissing: false, isUnused: false, isOpen: false };
  const content = { read, position: read.length, hasContent: true };
  return { filename, origin, id: id === "-" ? undefined : id, wasSeen: false, ...state, ...content };
}

function stepsOf([, pattern, offsetRows, fileRows]: Case, hasRelated = false): string {
  const offsets = rowsOf(offsetRows).map(offsetOf);
  const includes = (filename: string): boolean => pattern.test(filename);
  const contents = new Map<ListedFile, string>();
  for (const [filename = "", id, content = "", seconds = 50] of rowsOf(fileRows))
    if (hasRelated || includes(filename) || offsets.some((each) => each.filename === filename))
      contents.set({ filename, id, createdMs: 0, modifiedMs: Number(seconds) * 1000 } as ListedFile, content);
  const compare = (question: Question<Offset>): boolean => {
    const content = contents.get(question.file) ?? "";
    if (question.type === "begins like") return contents.get(question.original)?.startsWith(content) === true;
    if (question.type === "is read") return question.offsets.some(({ read }) => read === content);
    return question.type === "begins with read bytes" && content.startsWith(question.offset.read);
  };
  const files = new Map(Array.from(contents.keys(), (file) => [file.filename, file]));
  const planning = plan(offsets, {
    files,
    hasRelated,
    isSearchDue: true,
    nowMs,
    sinceMs: 0,
    includes,
    isOwn: includes,
  });
  let next = planning.next();
  while (!next.done) next = planning.next(compare(next.value));
  const { relatedTo, stays, duplicates, moves, lost, rotated, added } = next.value;
  if (relatedTo.length > 0) return stepsOf(["", pattern, offsetRows, fileRows, ""], true);
  return [
    ...stays.map(({ file }) => `stay ${file.filename}`),
    ...duplicates.map(({ filename }) => `forget ${filename}`),
    ...moves.map((each) => `${each.isOutdated ? "outdated" : "move"} ${each.offset.filename} ${each.file.filename}`),
    ...lost.map(({ filename }) => `lose ${filename}`),
    ...rotated.map(({ file }) => `rotated ${file.filename}`),
    ...added.map(({ filename }) => `add ${filename}`),
  ].join(", ");
}

for (const each of cases) test(`the plan of a poll: ${each[0]}`, () => assert.equal(stepsOf(each), each[4]));
