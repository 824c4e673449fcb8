/**
 * Packs `samsa` as `npm run pack` does, and has a program that uses all of it, for suites that install it in different
 * ways.
 */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { run } from "../processes.ts";

const root = join(import.meta.dirname, "..", "..", "..", "..");
/** Includes downloads. */
export const installMsMax = 600_000;

/**
 * Returns a new directory outside of the repository, so that Node finds none of its packages. Removed when this process
 * exits.
 */
export function newExternalDirectory(): string {
  const folder = mkdtempSync(join(tmpdir(), "samsa-installed-"));
  process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Packs the package into `directory` with the Dockerfile's own line, and returns the file that the image installs. */
export async function packSamsa(directory: string): Promise<string> {
  const dockerfile = readFileSync(join(root, "Dockerfile"), "utf8");
  const line = /^RUN cd \/samsa && (npm run pack .*)$/m.exec(dockerfile)?.[1];
  const file = /^COPY --from=package \/packed\/(\S+)/m.exec(dockerfile)?.[1];
  assert(line !== undefined && file !== undefined);
  await run("sh", ["-c", line.replaceAll("/packed", '"$0"'), directory], { cwd: root, timeoutMs: installMsMax });
  return join(directory, file);
}

/** Its store is on disk, for which the package installs a native library. */
export const countingProgram = `
import { readdirSync } from "node:fs";
import { startNode } from "samsa";
import { Kafka, text as clientText } from "samsa/client";
import { Builder, run, text } from "samsa/streams";
await using node = await startNode({ topics: { words: 1 } });
await using kafka = new Kafka({ brokers: node.bootstrapServers });
await kafka.producer().send("words", { key: "a", value: "b" });
for await (const { value } of kafka.consumer({ topics: "words", from: "earliest", value: clientText })) {
  console.log("consumed", value);
  break;
}
const builder = new Builder();
const counts = builder.stream("words", { key: text, value: text }).groupByKey().count({ store: "counts" });
await using app = await run(builder, { applicationId: "counting", brokers: node.bootstrapServers, stateDirectory: "samsa-streams" });
await app.running();
while ((await app.read(counts.view).get("a")) !== 1) await new Promise((resolve) => setImmediate(resolve));
if (readdirSync("samsa-streams", { recursive: true }).some((path) => path.endsWith("data.mdb"))) console.log("counted on disk");
`;

export const countingOutput = "consumed b\ncounted on disk\n";

/** Uses time zones and types that JavaScript does not have, which the package must contain. */
export const sqlProgram = `
import { startNode } from "samsa";
import { openSql } from "samsa/sql";
await using node = await startNode();
await using db = await openSql({ brokers: node.bootstrapServers, dialect: "ksqldb" });
await db.run\`CREATE STREAM sales (id VARCHAR KEY, price DECIMAL(4, 2))
  WITH (KAFKA_TOPIC = 'sales', PARTITIONS = 1, VALUE_FORMAT = 'JSON')\`;
await db.insert("sales", [{ id: "a", price: "1.10" }]);
console.log(await db.one\`SELECT price, CONVERT_TZ(\${new Date(0)}, 'UTC', 'Europe/Oslo') AS t FROM sales WHERE id = \${"a"}\`);
`;

export const sqlProgramOutput = "{ PRICE: '1.10', T: '1970-01-01T01:00:00.000' }\n";
