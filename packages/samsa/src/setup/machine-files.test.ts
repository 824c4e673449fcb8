/** The files that `samsa setup` and `samsa restore-machine` write and protect. */
import assert from "node:assert/strict";
import { chmodSync, mkdirSync, mkdtempDisposableSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { pathsBelow } from "./machine.ts";
import { protectSettings, writeNodeFiles } from "./machine-files.ts";

test("a copy of the settings that has lost its modes gets those of samsa setup again", async () => {
  using root = mkdtempDisposableSync(join(tmpdir(), "samsa-settings-"));
  const paths = pathsBelow(root.path);
  const { settings } = paths;
  await writeNodeFiles(paths, { host: "127.0.0.1", port: 9092, overrides: [] }, { withoutStorage: true });
  mkdirSync(join(settings, "applications"), { mode: 0o700 });
  const written = readdirSync(settings);
  // The service may need a file of the user's own.
  writeFileSync(join(settings, "chain.pem"), "");
  const modes = () => [".", ...readdirSync(settings)].map((name) => [name, statSync(join(settings, name)).mode]);
  const before = modes();
  for (const name of written) chmodSync(join(settings, name), 0o755);
  chmodSync(settings, 0o700);
  await protectSettings(paths);
  assert.deepEqual(modes(), before);
});
