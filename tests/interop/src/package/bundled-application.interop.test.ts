/**
 * Applications that are bundled together with the package, as for cloud functions or small images: by esbuild and
 * webpack with their default settings, to ES modules and to CommonJS. Each runs with a node. Next and Vite build
 * typical projects.
 */
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { after, before, test } from "node:test";
import { type Daemon, run, startDaemon } from "../processes.ts";
import { samsaCommand } from "../targets.ts";
import { installMsMax, newExternalDirectory, packSamsa } from "./packed-package.ts";

const folder = newExternalDirectory();
const project = join(folder, "project");
const listeners = "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0";

/** Uses only syntax that every bundler supports. */
const client = `
import { Kafka, text } from "samsa/client";
const [, , brokers, topic] = process.argv;
async function main() {
  const kafka = new Kafka({ brokers });
  await kafka.producer({ compression: "snappy" }).send(topic, { key: "a", value: "b" });
  for await (const { value } of kafka.consumer({ topics: topic, from: "earliest", value: text })) {
    console.log("consumed", value);
    break;
  }
  await kafka.close();
}
main();
`;

/** Its store is on disk. The native library for it must be found from the bundle's directory. */
const streams = `
import { readdirSync } from "node:fs";
import { Kafka } from "samsa/client";
import { Builder, run, text } from "samsa/streams";
const [, , brokers, topic] = process.argv;
async function main() {
  const kafka = new Kafka({ brokers });
  await kafka.producer().send(topic, { key: "a", value: "b" });
  const builder = new Builder();
  const counts = builder.stream(topic, { key: text, value: text }).groupByKey().count({ store: "counts" });
  const app = await run(builder, { applicationId: topic, brokers });
  await app.running();
  while ((await app.read(counts.view).get("a")) !== 1) await new Promise((resolve) => setImmediate(resolve));
  const files = readdirSync("samsa-streams/" + topic, { recursive: true });
  console.log("counted", files.some((path) => path.endsWith("data.mdb")) ? "on disk" : "elsewhere");
  await app.close();
  await kafka.close();
}
main();
`;

const sqlRoute = `
import { openSql } from "samsa/sql";
export const dynamic = "force-dynamic";
export async function GET() {
  const db = await openSql({ brokers: "127.0.0.1:9092" });
  return Response.json(await db.run\`SHOW STREAMS\`);
}
`;

const webpackConfiguration = `
const { join } = require("node:path");
const common = { mode: "production", target: "node", entry: { client: "./client.js", streams: "./streams.js" } };
const path = join(__dirname, "webpack");
module.exports = [
  { ...common, output: { path, filename: "[name].cjs" } },
  { ...common, experiments: { outputModule: true }, output: { path, filename: "[name].mjs", module: true } },
];
`;

let node: Daemon;
let brokers = "";

before(async () => {
  mkdirSync(project);
  const files = {
    "package.json": "{}",
    "client.js": client,
    "streams.js": streams,
    "webpack.cjs": webpackConfiguration,
    "index.html": '<script type="module" src="./streams.js"></script>',
    "app/layout.js": "export default ({ children }) => <html><body>{children}</body></html>;",
    "app/page.js": "export default () => <p>hello</p>;",
    "app/api/sql/route.js": sqlRoute,
  };
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(project, name)), { recursive: true });
    writeFileSync(join(project, name), text);
  }
  const packages = [
    await packSamsa(folder),
    "esbuild@0.28.2",
    "webpack@5.114.5",
    "webpack-cli@7.3.4",
    "vite@8.4.6",
    "next@16.5.3",
    "react@19.3.1",
    "react-dom@19.3.1",
  ];
  await run("npm", ["install", "--no-audit", "--no-fund", ...packages], { cwd: project, timeoutMs: installMsMax });
  node = startDaemon(...samsaCommand(["start", "--override", listeners]), { cwd: folder });
  await node.printed(/Samsa is ready/);
  brokers = /PLAINTEXT=(\S+)/.exec(node.output())?.[1] ?? "";
});
after(() => node?.end("SIGTERM"));

/** `directory`: where the bundles are in the project. */
async function bundlesRun(directory: string): Promise<void> {
  for (const ending of ["cjs", "mjs"])
    for (const [name, output] of [
      ["client", "consumed b\n"],
      ["streams", "counted on disk\n"],
    ] as const) {
      const topic = `${directory}-${name}-${ending}`;
      await run(...samsaCommand(["topics", "create", topic, "--bootstrap-server", brokers]));
      const bundle = join(directory, `${name}.${ending}`);
      const { stdout } = await run(process.execPath, [bundle, brokers, topic], { cwd: project });
      assert.equal(stdout.toString(), output, topic);
    }
}

test("an application that uses Samsa can be bundled with esbuild", async () => {
  for (const [format, ending] of [
    ["cjs", "cjs"],
    ["esm", "mjs"],
  ]) {
    const options = ["--bundle", "--platform=node", `--format=${format}`, `--out-extension:.js=.${ending}`];
    const sources = ["client.js", "streams.js"];
    const { stderr } = await run(
      "npx",
      ["esbuild", ...sources, "--outdir=esbuild", "--log-level=warning", ...options],
      {
        cwd: project,
      },
    );
    assert.equal(stderr, "");
  }
  await bundlesRun("esbuild");
});

test("an application that uses Samsa can be bundled with webpack", async () => {
  const { stdout } = await run("npx", ["webpack", "--config", "webpack.cjs"], {
    cwd: project,
    timeoutMs: installMsMax,
  });
  assert.doesNotMatch(stdout.toString(), /WARNING/);
  await bundlesRun("webpack");
});

test("a Next.js application with a route that queries SQL can be built", async () => {
  const env = { NEXT_TELEMETRY_DISABLED: "1" };
  await run("npx", ["next", "build"], { cwd: project, env, timeoutMs: installMsMax });
});

test("a browser bundle that imports streams fails to build, because streams need Node", async () => {
  const { stdout, stderr } = await run("npx", ["vite", "build"], { cwd: project, exitCodes: [1] });
  assert.match(stdout.toString() + stderr, /"\w+" is not exported by .*samsa\/dist\/needs-node\.js/);
});
