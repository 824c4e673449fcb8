/**
 * The shared options of esbuild for all packages and formats. Everything is bundled except native modules, which npm
 * installs for each platform, and optional peer dependencies.
 */
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const tools = dirname(fileURLToPath(import.meta.url));
export const root = join(tools, "..", "..", "..");

const neverNeeded = [
  "@fastify/ajv-compiler",
  "@fastify/fast-json-stringify-compiler",
  "light-my-request",
  "pino",
  "aws-ssl-profiles",
];

/** @type {import("esbuild").BuildOptions & { target: string, lineLimit: number }} */
export const bundling = {
  absWorkingDir: root,
  bundle: true,
  platform: "node",
  // An older Node must parse the files to print its refusal, and users' bundlers must parse them too.
  target: "node20",
  external: ["@node-rs/crc32", "snappy", "lz4-napi", "@opentelemetry/api", "react"],
  alias: {
    "node:module": join(tools, "node-module.mjs"),
    "node-gyp-build-optional-packages": join(tools, "lmdb-binary.mjs"),
    // The default entry point looks for a native module, which our stores do not need.
    msgpackr: "msgpackr/pack",
    // The default entry point also supports AMD, and some bundlers try to resolve the modules in its `define`, which
    // are not installed.
    "@js-joda/timezone": "@js-joda/timezone/dist/js-joda-timezone.esm.js",
    ...Object.fromEntries(neverNeeded.map((name) => [name, join(tools, "never-needed.mjs")])),
  },
  define: { "import.meta.url": "moduleUrl" },
  inject: [join(tools, "require-node.mjs"), join(tools, "module-url.mjs")],
  minifySyntax: true,
  minifyWhitespace: true,
  // Node prints the line that threw an error, so lines must fit on a screen.
  lineLimit: 160,
  logLevel: "warning",
  logOverride: { "empty-import-meta": "silent" },
};
