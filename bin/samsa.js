#!/usr/bin/env node
// The command as npm installs it. Committed, so that npm finds it to link also where dist/ is not built yet.
// It is CommonJS, because Node 20 reads ES modules with the thread pool, whose size is then fixed.
const { existsSync } = require("node:fs");
const { join } = require("node:path");

async function run() {
  const isBuilt = existsSync(join(__dirname, "../dist/samsa.cjs"));
  await (isBuilt ? require("../dist/samsa.cjs") : import("../dist/samsa.js"));
}

run().catch((error) => {
  if (error?.code !== "UNSUPPORTED_NODE") throw error;
  console.error(error.message);
  process.exit(1);
});
