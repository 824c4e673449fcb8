/** The entry point of each server that a node starts. Its argument names the server; the node sends the rest. */
import module from "node:module";
import { join } from "node:path";
import { installedPackageDirectory } from "../process/package-paths.ts";

const packed = installedPackageDirectory();
if (packed !== undefined) {
  // The same cache as that of the command line.
  process.env.NODE_COMPILE_CACHE_PORTABLE ??= "1";
  module.enableCompileCache?.(join(packed, "compiled"));
}
const { runAsSidecar } = await import("./run-as-sidecar.ts");
await runAsSidecar(JSON.parse(process.argv[2] ?? "{}"));
