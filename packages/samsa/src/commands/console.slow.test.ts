/** `samsa console` does not expose one user's login to the network unless that is explicitly allowed. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { callCommand } from "@samsa/commands/testing";
import { allClusterCommands } from "../cluster-commands.ts";

test("samsa console does not expose the credentials of its client configuration to other hosts by default", {
  timeout: 30_000,
}, async (context) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-console-"));
  context.after(() => rmSync(directory, { recursive: true }));
  const file = join(directory, "client.properties");
  const login = 'sasl.jaas.config=x required username="shop" password="secret";';
  writeFileSync(file, `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n${login}\n`);
  const call = ["console", "--host", "0.0.0.0", "--port", "0", "--command-config", file];
  const { code, stderr } = await callCommand({ brokers: "127.0.0.1:1" }, call, allClusterCommands);
  assert.equal(code, 1);
  assert.match(stderr, /would have the permissions of the user in .* --sign-in requires users to log in/);
});
