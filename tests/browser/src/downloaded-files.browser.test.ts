/**
 * Chapter 8 of the introduction: the files that a reader downloads are valid segments, which Apache Kafka's own tool
 * can read.
 */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { kafkaTool } from "@samsa/interop-tests/targets";
import { chapterWalkthroughs } from "./chapter-walkthroughs.ts";
import { waitUntilIdle } from "./drive-figure.ts";
import { inputMethods, openIntroduction } from "./introduction-under-test.ts";

const introduction = await openIntroduction();
const directory = mkdtempSync(join(tmpdir(), "samsa-downloads-"));
after(() => rmSync(directory, { recursive: true }));

test("Kafka's tools read the segment files that the introduction offers for download", async () => {
  const page = await introduction.openPage("#segments");
  for (const button of chapterWalkthroughs.segments?.buttons ?? []) {
    await inputMethods.pointer(page, button);
    await waitUntilIdle(page);
  }
  const { replicas } = await waitUntilIdle(page);
  const diary = replicas.find(({ topic }) => topic === "diary");
  const files: string[] = [];
  for (const link of await page.getByRole("list", { name: "Files to download" }).getByRole("link").all()) {
    const [download] = await Promise.all([page.waitForEvent("download"), link.click()]);
    const file = join(directory, download.suggestedFilename());
    await download.saveAs(file);
    files.push(file);
  }
  assert.equal(files.length, diary?.segments.length);
  const options = ["--files", files.join(","), "--print-data-log"];
  const { stdout } = await kafkaTool("org.apache.kafka.tools.DumpLogSegments", options);
  const text = stdout.toString();
  const read = [...text.matchAll(/^\| offset: (\d+) .* payload: (.*)$/gm)].map(
    ([, offset, value]) => `${offset} ${value}`,
  );
  assert.deepEqual(
    read,
    diary?.records.map(({ offset, value }) => `${offset} ${value}`),
  );
  assert.doesNotMatch(text, /isvalid: false/);
  await page.close();
});
