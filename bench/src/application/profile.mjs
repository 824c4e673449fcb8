/** Preloaded into a server. It profiles the main thread while the JSON file SAMSA_BENCH_PROFILES has a path for its id. */
import { readFileSync, renameSync, watchFile, writeFileSync } from "node:fs";
import { Session } from "node:inspector";
import { isMainThread } from "node:worker_threads";

const control = String(process.env.SAMSA_BENCH_PROFILES);
const session = new Session();
/** @type {string | undefined} */
let path;

function follow() {
  const wanted = JSON.parse(readFileSync(control, "utf8"))[process.pid];
  if (wanted === path) return;
  if (path !== undefined)
    session.post("Profiler.stop", (_, { profile }) => {
      writeFileSync(`${path}.part`, JSON.stringify(profile));
      renameSync(`${path}.part`, String(path));
    });
  path = wanted;
  if (path !== undefined) session.post("Profiler.start");
}

if (isMainThread) {
  session.connect();
  session.post("Profiler.enable");
  watchFile(control, { persistent: false, interval: 100 }, follow);
}
