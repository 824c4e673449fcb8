/** Power failures of a simulated disk lose no record that the journal has acknowledged, and planted bugs show that. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { seedsOf } from "@samsa/env/seeds";
import { bundle } from "./bundle.ts";
import { failuresPerSeed, runJournal } from "./journal-run.ts";

const seeds = seedsOf(1000 / failuresPerSeed);

async function runSeeds(run: typeof runJournal, chosen: readonly number[]): Promise<void> {
  for (const seed of chosen)
    await run(seed).catch((cause: unknown) => Promise.reject(new Error(`SAMSA_SEED=${seed}: ${cause}`, { cause })));
}

test("a thousand power failures lose no acknowledged record, and bring back no removed record", () =>
  runSeeds(runJournal, seeds));

const plantedBugs: readonly (readonly [name: string, file: string, from: string, to: string])[] = [
  ["the replay writes nothing", "replay-journal", "file.writeNow([batches], position);", ""],
  ["the replay trusts the page cache", "replay-journal", "writeAgain(file, batches, position);", ""],
  ["recovery trusts the page cache", "../recovery/recover-segment", "nextOffset > syncedOffset", "false"],
  [
    "the replay syncs no segment",
    "replay-journal",
    "await mapConcurrently(opened, syncsAtOnceMax, syncCachedFile);",
    "",
  ],
  ["the replay ignores releases", "replay-journal", "entry.baseOffset >= bound", "true"],
  ["the replay takes the newer file first", "replay-journal", "(one, other) =>", "(other, one) =>"],
  ["a file is freed without flushing its logs", "journal-file", "await log.flushUpTo(endOffset);", ";"],
  ["a freed file keeps its frames", "journal-file", " && (await overwriteFirstHeader(file))", ""],
  ["a frame is not synced", "journal-file", "await completed((done) => file.sync(done));\n    this.used", "this.used"],
  ["a truncation releases nothing", "log-syncer", "await journal?.release(this);", ""],
  ["a compaction releases nothing", "log-syncer", "await this.#state.context.journal?.release(this, offset);", ""],
  [
    "a deleted log releases nothing",
    "log-syncer",
    "async close(): Promise<void> {",
    'async close() { Object.defineProperty(this, "name", { value: "other-0" });',
  ],
  ["a full disk acknowledges the round", "journal", "await this.#empty();\n    else", ";else"],
];

for (const [name, file, from, to] of plantedBugs) {
  test(`the power failures detect the planted bug: ${name}`, async () => {
    const change = { file: join("packages/log/src/journal", `${file}.ts`), from, to };
    const path = await bundle(name.replaceAll(" ", "-"), join(import.meta.dirname, "journal-run.ts"), [change]);
    const changed = (await import(pathToFileURL(path).href)) as { runJournal: typeof runJournal };
    const many = Array.from({ length: 500 }, (_, index) => index + 1);
    await assert.rejects(runSeeds(changed.runJournal, many), /has lost the ack|has a wrong record|has a corrupt batch/);
  });
}
