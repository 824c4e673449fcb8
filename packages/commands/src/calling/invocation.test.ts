/**
 * Suggested commands have the form in which the command line was called, and relative paths refer to the caller's
 * directory.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { shellQuote } from "@samsa/env/platform";
import { commandLinePrefix, resolveFromCallerDirectory } from "./invocation.ts";

const byHand = { env: {}, argv: ["/opt/node", "/opt/a b/main.ts", "start"] };
const byNpm = { ...byHand, env: { npm_package_name: "samsa", npm_lifecycle_event: "start", INIT_CWD: "/home/me" } };

test("commandLinePrefix matches how the CLI was invoked: through npm, by name or with node", () => {
  for (const npm_lifecycle_event of ["start", "samsa", "npx"])
    assert.equal(commandLinePrefix({ ...byNpm, env: { ...byNpm.env, npm_lifecycle_event } }), "npx samsa");
  assert.equal(commandLinePrefix({ env: {}, argv: ["/opt/node", "/usr/bin/samsa"] }), "samsa");
  for (const script of ["node_modules/.bin/samsa", "node_modules/samsa/bin/samsa.js"])
    assert.equal(commandLinePrefix({ env: {}, argv: ["/opt/node", `/home/me/project/${script}`] }), "npx samsa");
  assert.equal(commandLinePrefix(byHand), "/opt/node '/opt/a b/main.ts'");
  assert.equal(commandLinePrefix({ ...byHand, env: { npm_lifecycle_event: "test" } }), commandLinePrefix(byHand));
});

test("relative paths in command arguments are resolved from the directory in which npm was called", () => {
  assert.equal(resolveFromCallerDirectory("conf/x.properties", byNpm), "/home/me/conf/x.properties");
  assert.equal(resolveFromCallerDirectory("/etc/x.properties", byNpm), "/etc/x.properties");
  assert.equal(resolveFromCallerDirectory("conf/x.properties", byHand), "conf/x.properties");
  const ofProject = { ...byNpm, env: { ...byNpm.env, npm_package_name: "shop" } };
  assert.equal(
    resolveFromCallerDirectory("conf/x.properties", ofProject),
    "conf/x.properties",
    "a project's own `npm start`",
  );
  const elsewhere = { ...byHand, env: { npm_lifecycle_event: "test", INIT_CWD: "/home/me" } };
  assert.equal(resolveFromCallerDirectory("x.properties", elsewhere), "x.properties");
});

test("shellQuote quotes an argument only if the shell requires it", () => {
  assert.equal(shellQuote("/a/b-1.properties"), "/a/b-1.properties");
  assert.equal(shellQuote("it's"), "'it'\\''s'");
});
