/**
 * Builds and packs `@samsa/kafkajs` into DIRECTORY. `npm run pack` runs it.
 *
 *   node packages/kafkajs/tools/pack.ts DIRECTORY
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { root } from "../../samsa/tools/bundling.mjs";
import { bundledDeclarations } from "../../samsa/tools/declarations.mjs";
import { stageAndPackNpmPackage } from "../../samsa/tools/pack-staged.ts";
import { buildReadable } from "../../samsa/tools/stack-traces.mjs";
import * as exported from "../src/index.ts";

/** Tracers accept versions from 2.0.0 to below 3, without a suffix. */
const version = "2.3.0";
/** Tracers take the name of a package from the real path of its files, which with pnpm ends in `@samsa/kafkajs`. */
const inner = "lib/node_modules/kafkajs";
const sources = join(import.meta.dirname, "..", "src");

/**
 * The files that tracers look for. They replace what these export, and Sentry rewrites the functions `sendBatch` and
 * `run` in their text.
 */
const entries = {
  "src/index.js": `const core = require("../core.js");
const factories = { createProducer: require("./producer/index.js"), createConsumer: require("./consumer/index.js") };

module.exports = class Kafka extends core.Kafka {
  constructor(config) {
    super(config, factories);
  }
};`,
  "src/producer/index.js": `const { factories } = require("../../core.js");
const wrapSend = require("./messageProducer.js");

module.exports = (parts) => factories.createProducer(parts, wrapSend);`,
  "src/producer/messageProducer.js": `module.exports = (send) => {
  const sendBatch = async (batch) => {
    return send(batch);
  };
  return sendBatch;
};`,
  "src/consumer/index.js": `const { factories } = require("../../core.js");

module.exports = (parts) => {
  const consumer = factories.createConsumer(parts);
  const start = consumer.run;
  const run = async (config) => {
    return start(config);
  };
  return { ...consumer, run };
};`,
  // Node finds the names for `import` in these assignments.
  "index.js": [
    'const core = require("./core.js");',
    ...Object.keys(exported).map(
      (name) => `exports.${name} = ${name === "Kafka" ? 'require("./src/index.js")' : `core.${name}`};`,
    ),
  ].join("\n"),
};

const samsa = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const native = Object.entries(samsa.optionalDependencies).filter(([name]) => !name.startsWith("@lmdb/"));
const published = {
  name: "@samsa/kafkajs",
  version,
  description: "The API of kafkajs 2.2.4 on Samsa's Kafka client: change one line of package.json",
  keywords: ["kafka", "kafkajs", "client"],
  license: samsa.license,
  engines: samsa.engines,
  main: "index.js",
  types: "types/index.d.ts",
  optionalDependencies: Object.fromEntries(native),
};

const declarations = await bundledDeclarations(join(sources, "declarations.ts"));
const pages = ["docs/develop/from-kafkajs.md", "docs/reference/kafkajs.md"];
const manual = pages.map((page) => readFileSync(join(root, page), "utf8")).join("\n");

stageAndPackNpmPackage(published, process.argv[2] ?? ".", (staged) => {
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(staged, path)), { recursive: true });
    writeFileSync(join(staged, path), `${text}\n`);
  };
  write("index.js", `module.exports = require("./${inner}/index.js");`);
  write("types/index.d.ts", `/// <reference types="node" />\n${declarations}`);
  // Links to other pages would not work there.
  write("README.md", manual.replaceAll(/\[([^\]]+)\]\([^)]+\)/g, "$1"));
  write(`${inner}/package.json`, JSON.stringify({ name: "kafkajs", version, main: "index.js" }));
  for (const [path, code] of Object.entries(entries)) write(`${inner}/${path}`, `"use strict";\n${code}`);
  buildReadable({
    entryPoints: [join(sources, "packed.ts")],
    outfile: join(staged, inner, "core.js"),
    format: "cjs",
    // Jest supports neither ES modules nor `import()` by default.
    supported: { "dynamic-import": false },
  });
});
