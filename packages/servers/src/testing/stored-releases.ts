/** Opens the files that earlier releases have written. Each record.sh in ../compat/testdata describes its archives. */
import assert from "node:assert/strict";
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { Kafka } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { type RunningNode, type StartNodeOptions, startNode } from "samsa";

const testdata = join(import.meta.dirname, "../compat/testdata");

/** Writes the files of an archive to a new folder, which is removed when the process ends. */
export function unpack(archive: string): string {
  const folder = mkdtempSync(join(tmpdir(), "samsa-stored-"));
  process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
  for (const [path, bytes] of Object.entries<string>(JSON.parse(gunzipSync(readFileSync(archive)).toString()))) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), bytes, "base64");
  }
  return folder;
}

/** Returns the releases in testdata/defaults from `first` on. */
export function releasesSince(first: string): string[] {
  const minorOf = (release: string): number => Number(release.split(".")[1]);
  return globSync("defaults/*.json.gz", { cwd: testdata })
    .map((archive) => basename(archive, ".json.gz"))
    .filter((release) => minorOf(release) >= minorOf(first))
    .sort((a, b) => minorOf(a) - minorOf(b));
}

export interface StoredNode extends AsyncDisposable {
  /** It has all files of the archive. */
  readonly folder: string;
  readonly node: RunningNode;
  readonly kafka: Kafka;
}

/** The archives get older with each day, so nothing in them may expire. */
export const withoutExpiry: Readonly<Record<string, string>> = {
  "log.initial.task.delay.ms": "3600000",
  "log.retention.ms": "-1",
  "offsets.retention.minutes": "50000000",
};

/** Starts a node on a copy of an archive such as `defaults/RELEASE`, with its folders `store` and `files`. */
export async function openStoredNode(archive: string, options: StartNodeOptions = {}): Promise<StoredNode> {
  const folder = unpack(join(testdata, `${archive}.json.gz`));
  for (const name of ["store", "files"]) mkdirSync(join(folder, name), { recursive: true });
  const properties = {
    ...withoutExpiry,
    "remote.log.storage.system.enable": "true",
    "remote.log.storage.manager.class.name": "io.aiven.kafka.tieredstorage.RemoteStorageManager",
    "rsm.config.storage.backend.class": "io.aiven.kafka.tieredstorage.storage.filesystem.FileSystemStorage",
    "rsm.config.storage.root": join(folder, "store"),
    ...(options.connect === true && { "samsa.connect.files": join(folder, "files") }),
    ...options.properties,
  };
  const node = await startNode({ logger: silentLogger, ...options, directory: join(folder, "data"), properties });
  const kafka = new Kafka({ ...node.clientOptions, logger: silentLogger });
  const close = async (): Promise<void> => {
    await kafka.close();
    await node.stop();
  };
  return { folder, node, kafka, [Symbol.asyncDispose]: close };
}

/** Returns the time from which the events in testdata/defaults count. */
export function startMsOf({ folder }: StoredNode): number {
  return Number(readFileSync(join(folder, "start-ms"), "utf8"));
}

/** Returns the committed values of a topic as texts. */
export async function readValues(kafka: Kafka, topic: string): Promise<string[]> {
  const values: string[] = [];
  for await (const { value } of kafka.consumer({ topics: topic, from: "earliest", until: "end" }))
    values.push(`${value}`);
  return values;
}

/** Calls the REST API of the node's Connect worker below `/connectors/`, and returns the JSON of the response. */
export async function callWorker({ node }: StoredNode, method: string, path: string, body?: object): Promise<unknown> {
  const content = body && { headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
  const response = await fetch(`${node.connectAddress}/connectors/${path}`, { method, ...content });
  const text = await response.text();
  assert(response.ok, text);
  return text === "" ? undefined : JSON.parse(text);
}

/** Returns what the status of a connector and of its tasks reports. */
export async function traceOf(stored: StoredNode, connector: string): Promise<string> {
  return JSON.stringify(await callWorker(stored, "GET", `${connector}/status`));
}
