/**
 * A secret and `..` in every setting of every connector: no response and no log has the one, no file follows the other.
 * `SAMSA_SEEDS=30` runs that many seeds, `SAMSA_SEED=7` one.
 */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: references to secrets

import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { buildConfigValidationResult } from "@samsa/connect";
import { openTestWorker, waitUntil } from "@samsa/connect/testing";
import { createRealWorld } from "@samsa/env";
import { seedsOf } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import { createAllowedPathResolver } from "@samsa/servers/allowed-files";
import { createObjectStoreOpener } from "@samsa/servers/object-stores";
import { startNode } from "../start/start-node.ts";
import { SecretLeakDetector } from "./secret-leak-detector.ts";

for (const seed of seedsOf(1))
  test(`secrets in settings appear in no response or log, and paths with .. cannot escape their folder (SAMSA_SEED=${seed})`, (context) =>
    plant(context, seed));

async function plant(context: TestContext, seed: number): Promise<void> {
  const { random } = createSimulation({ seed }).world("planted");
  const pick = (items: readonly string[]): string => items[random.integer(items.length)] ?? "";
  const secret = ["Planted", "secret", "1"].reduce((text, word) => text + pick([..."/+=&%:@#.$(["]) + word, "My");
  const root = mkdtempSync(join(tmpdir(), "samsa-planted-"));
  context.after(() => rmSync(root, { recursive: true }));
  const files = join(root, "files");
  mkdirSync(files);
  writeFileSync(join(root, "outside"), `${secret}\n`);
  const search = new SecretLeakDetector();
  search.add("the secret", secret);
  const lines: string[] = [];
  const note = (...line: readonly unknown[]): void => void lines.push(JSON.stringify(line));
  const logger = { debug: note, info: note, warn: note, error: note, child: () => logger };
  const allowedPath = createAllowedPathResolver([files]);
  await using node = await startNode();
  await using opened = await openTestWorker(node.bootstrapServers, {
    logger,
    secrets: { env: () => secret, file: async () => undefined },
    access: { allowedPath, openObjectStore: createObjectStoreOpener(createRealWorld({ logger }), allowedPath, {}) },
  });
  const { worker, kafka } = opened;
  // With a refused setting the worker does not connect to what a configuration names.
  for (const { name } of worker.plugins.connectors) {
    const config = { "connector.class": name, "unknown.filter": "" };
    for (const setting of Object.keys((await worker.validate(config)).configuration.definitions)) {
      if (setting === "connector.class") continue;
      const { configuration, errors } = await worker.validate({ ...config, [setting]: "${env:SECRET}" });
      search.mustNotBeIn(`${setting} of ${name}`, JSON.stringify(buildConfigValidationResult(configuration, errors)));
    }
  }

  await kafka.producer().send("orders", { value: '{"id":1}' });
  const traceOf = (name: string) => worker.storage.statuses.tasks(name).get(0)?.trace;
  const local = {
    s3: { topics: "orders", url: "archive", "flush.size": "1" },
    "file-sink": { topics: "orders", file: "out.jsonl" },
    FileStreamSink: { topics: "orders", file: "out.txt" },
    "file-source": { topic: "read", file: "in.txt" },
    FileStreamSource: { topic: "read", file: "in.txt" },
  };
  writeFileSync(join(files, "in.txt"), "line\n");
  let count = 0;
  for (const [name, base] of Object.entries(local)) {
    const connector = await worker.plugins.connector(name)?.load();
    for (const setting of Object.keys(connector?.config ?? assert.fail(name))) {
      const own = `planted-${count++}`;
      const path =
        setting === "file" || setting === "url"
          ? pick(["../outside", "./../outside", "a/../../outside", `${files}/../outside`])
          : `${pick(["/", "a/", "a/./"])}../../../${pick(["outside-", "outside-/"])}`;
      const refusal = await worker.configure(own, { "connector.class": name, ...base, [setting]: path }).catch(String);
      if (refusal !== true) continue;
      const hasWorked = () => worker.counts(own).some(({ records, skipped }) => records + skipped > 0);
      await waitUntil(kafka, () => hasWorked() || traceOf(own) !== undefined);
      assert(setting !== "file" || !hasWorked(), `${name} has used a file outside`);
      await worker.delete(own);
    }
  }
  assert.deepEqual(readdirSync(root).toSorted(), ["files", "outside"]);

  const service = createServer(({ headers }, response) => response.writeHead(503).end(JSON.stringify(headers)));
  await once(service.listen(0, "127.0.0.1"), "listening");
  context.after(() => service.close());
  const url = `http://127.0.0.1:${(service.address() as AddressInfo).port}`;
  const headers = `X-Key: \${env:SECRET} | X-Other: literal-${secret}`;
  await worker.configure("quoted", { "connector.class": "http", topics: "orders", url, headers });
  await opened.reaches("quoted", "RESTARTING", 0);
  assert.match(traceOf("quoted") ?? "", /"x-key":"\$\{env:SECRET\}","x-other":"\[hidden\]"/);
  search.mustNotBeIn("the log", lines.join("\n"));
}
