/** The package's types are complete where those of Node are not installed, as for most web pages. */
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { run } from "@samsa/interop-tests/processes";
import { publishedTypesOf } from "../../../packages/samsa/tools/declarations.mjs";
import { createApp } from "./app-of-client.ts";

const root = join(import.meta.dirname, "..", "..", "..");

const program = `import { json, Kafka, text } from "samsa/client";

interface Price { cents: number }

const kafka = new Kafka({ brokers: "wss://shop.example.org/kafka" });
for await (const { key, value } of kafka.consumer({ topics: "prices", key: text, value: json<Price>() })) {
  const cents: number = value.cents;
  document.title = key + cents;
}
for await (const { value } of kafka.consumer({ topics: "prices" })) {
  const bytes: Uint8Array | null = value;
  // @ts-expect-error: it is not \`any\`
  const wrong: string = value;
  console.log(bytes, wrong);
}
`;

const app = await createApp({ program });
after(() => app.remove());

for (const skipLibCheck of ["true", "false"]) {
  test(`a web page's program that uses the client has no type errors, with skipLibCheck ${skipLibCheck}`, async () => {
    const dist = join(app.directory, "node_modules", "samsa", "dist");
    mkdirSync(dist, { recursive: true });
    writeFileSync(join(dist, "client.d.ts"), await publishedTypesOf("client"));
    const options = "--strict --noEmit --module esnext --moduleResolution bundler --target es2024 --lib es2024,dom";
    const compiler = join(root, "node_modules/typescript/bin/tsc");
    const args = [compiler, ...options.split(" "), "--skipLibCheck", skipLibCheck, "main.ts"];
    await assert.doesNotReject(run(process.execPath, args, { cwd: app.directory, timeoutMs: 60_000 }));
  });
}
