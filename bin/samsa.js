#!/usr/bin/env node
// The command as npm installs it. Committed, so that npm finds it to link also where dist/ is not built yet.
await import("../dist/samsa.js").catch((error) => {
  if (error?.code !== "UNSUPPORTED_NODE") throw error;
  console.error(error.message);
  process.exit(1);
});
