/**
 * Loads LMDB's native module. In the package this replaces `node-gyp-build-optional-packages`, which determines the
 * module's name from the package.json beside lmdb's own files; when lmdb is bundled, there is none.
 */
import { createRequire } from "node:module";
import { dirname, join } from "node:path";

const { platform, arch, report } = process;
const name = `lmdb-${platform}-${arch}`;

/** The C library that this build of Node uses. */
function cLibrary() {
  Object.assign(report, { excludeNetwork: true });
  const { header } = /** @type {{ header: { glibcVersionRuntime?: string } }} */ (report.getReport());
  return header.glibcVersionRuntime === undefined ? "musl" : "glibc";
}

export default function loadBinary() {
  const require = createRequire(import.meta.url);
  if (platform !== "linux") return require(`@lmdb/${name}/node.napi.node`);
  const library = cLibrary();
  try {
    // The packed package contains the builds for Linux (lmdb-builds.ts).
    return require(join(dirname(require.resolve("samsa/package.json")), "dist/lmdb", `${name}.${library}.node`));
  } catch {
    return require(`@lmdb/${name}/node.napi.${library}.node`);
  }
}
