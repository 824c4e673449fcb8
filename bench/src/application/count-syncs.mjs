/** Preloaded into a server. The size of the file SAMSA_BENCH_SYNCS counts the syncs of all its threads, ten times a second. */
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";

let count = 0;
for (const name of ["fsync", "fdatasync", "fsyncSync", "fdatasyncSync"]) {
  const sync = Reflect.get(fs, name);
  Reflect.set(fs, name, (/** @type {unknown[]} */ ...args) => {
    if (count++ === 0) setTimeout(report, 100).unref();
    return sync(...args);
  });
}
syncBuiltinESMExports();

function report() {
  fs.appendFileSync(String(process.env.SAMSA_BENCH_SYNCS), Buffer.alloc(count));
  count = 0;
}
