/** V8's flags for the SQL server's process. Each keeps optimized code valid, while queries start, end and pause. */
import { setFlagsFromString } from "node:v8";

/** The flag exists since Node 26. */
const hasReducerDelay = Number.parseInt(process.versions.node, 10) >= 26;
const flags = [
  // Rows live until the next commit, so V8 would often change the generation that it allocates them in, and compile again.
  "--no-allocation-site-pretenuring",
  // Between two commits no page or buffered change is alive.
  "--retain-maps-for-n-gc=100",
  // A backlog leaves a large heap behind, so an idle server still reduces its memory, but not in a short pause.
  ...(hasReducerDelay ? ["--memory-reducer-delay-ms=60000"] : []),
];

export function setV8FlagsForSqlServer(): void {
  for (const flag of flags) setFlagsFromString(flag);
}
