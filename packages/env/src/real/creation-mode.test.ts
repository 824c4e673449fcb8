/** The permissions of what the real file system creates. */
import assert from "node:assert/strict";
import { chmodSync, mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { silentLogger } from "../logger.ts";
import { isWindows } from "../platform/processes.ts";
import { createRealWorld } from "./world.ts";

const { files } = createRealWorld({ logger: silentLogger });

for (const [folderMode, umask, own, output] of [
  ["755", "022", "600", "644"],
  ["700", "022", "600", "600"],
  ["1777", "022", "600", "644"],
  ["750", "022", "640", "640"],
  ["2755", "022", "640", "644"],
  ["775", "002", "660", "664"],
  ["2770", "077", "600", "600"],
] as const)
  test(`in a folder of mode ${folderMode} with umask ${umask}, files get ${own} and output gets ${output}`, {
    skip: isWindows,
  }, async (t) => {
    const folder = mkdtempSync(join(tmpdir(), "samsa-modes-"));
    const before = process.umask(umask);
    t.after(() => {
      process.umask(before);
      rmSync(folder, { recursive: true });
    });
    chmodSync(folder, folderMode);
    const modeOf = (name: string) => (statSync(join(folder, name)).mode & 0o666).toString(8);
    for (const [name, isForOtherPrograms, expected] of [
      ["own", false, own],
      ["output", true, output],
    ] as const) {
      await files.makeDirectory(`${folder}/${name}/deep`, { isForOtherPrograms });
      await (await files.open(`${folder}/${name}/deep/a`, "create", { isForOtherPrograms })).close();
      files.openNow(`${folder}/${name}.log`, "append", { isForOtherPrograms }).closeNow();
      assert.deepEqual([name, `${name}/deep/a`, `${name}.log`].map(modeOf), [expected, expected, expected]);
    }
    for (const quickly of [false, true]) {
      await files.replace(`${folder}/replaced`, "text", { quickly });
      assert.equal(modeOf("replaced"), own);
    }
  });
