/** Heartbeats keep a slow export open, and do not change its lines. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sleep } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { exportHeaderLine } from "./export-format.ts";
import { streamLines } from "./export-stream.ts";

for (const format of ["csv", "jsonl"] as const)
  test(`an export as ${format} with minutes between its records is never silent for 30 s, and has only its lines`, async () => {
    const simulation = createSimulation({ seed: 1 });
    const { clock } = simulation.world("console");
    const lines = [`😀${"a".repeat(70_000)}\n`, `${"b".repeat(100)}\n`];
    async function* slowLines(): AsyncGenerator<string> {
      for (const line of lines) {
        await sleep(clock, 200_000);
        yield line;
      }
      await sleep(clock, 200_000);
    }
    const download = async (): Promise<string> => {
      let [text, lastMs] = ["", clock.monotonicMs()];
      for await (const chunk of streamLines(slowLines(), format, clock)) {
        assert(clock.monotonicMs() - lastMs < 30_000);
        [text, lastMs] = [text + chunk, clock.monotonicMs()];
      }
      return text;
    };
    const text = await simulation.settle(download(), { eventsMax: 10_000 });
    assert.equal(format === "jsonl" ? text.trimStart() : text, exportHeaderLine(format) + lines.join(""));
  });
