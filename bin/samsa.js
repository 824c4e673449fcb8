#!/usr/bin/env node
// The command as npm installs it. Committed, so that npm finds it to link also where dist/ is not built yet.
// It is CommonJS like the built files, which start faster without the loader of ES modules.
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
