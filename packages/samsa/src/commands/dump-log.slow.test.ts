/** `samsa dump-log` as a process, on the files of a stopped node: its output, refusals and exit codes. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { startNode } from "../start/start-node.ts";

const main = join(import.meta.dirname, "..", "main.ts");
const directory = mkdtempSync(join(tmpdir(), "samsa-dump-log-"));
after(() => rmSync(directory, { recursive: true }));

before(async () => {
  const node = await startNode({ directory });
  await node.stop();
});

function dumpLog(...args: string[]): {
  readonly code: number | null;
  readonly output: string;
  readonly stderr: string;
} {
  const env = { ...process.env, npm_lifecycle_event: "test" };
  const { status, stdout, stderr } = spawnSync(process.execPath, [main, "dump-log", ...args], {
    encoding: "utf8",
    env,
  });
  return { code: status, output: stdout, stderr: stderr };
}

const metadataLog = () => join(directory, globSync("**/__cluster_metadata-0/*.log", { cwd: directory })[0] ?? "");

test("dump-log prints the records of the metadata log as JSON", () => {
  const { code, output } = dumpLog("--files", metadataLog(), "--cluster-metadata-decoder");
  assert.equal(code, 0);
  const [dumping, start, batch] = output.split("\n");
  assert.equal(dumping, `Dumping ${metadataLog()}`);
  assert.equal(start, "Log starting offset: 0");
  assert.match(batch ?? "", /^baseOffset: 0 lastOffset: 0 count: 1 .* isvalid: true$/);
  assert.match(output, /payload: \{"type":"REGISTER_BROKER_RECORD","version":\d+,"data":\{"brokerId":1,/);
});

test("dump-log exits with code 1 and the reason for missing files, missing options and unsupported options", () => {
  for (const [args, reason] of [
    [[], /--files or --verify/],
    [["--files", join(directory, "00000000000000000000.log")], /ENOENT/],
    [["--files", metadataLog(), "--value-decoder-class", "com.example.Decoder"], /Java classes cannot be loaded/],
    [["--files", metadataLog(), "--max-bytes", "many"], /Expected a number of bytes/],
    [["--files", "a.log", "--verify", directory], /cannot be used with/],
  ] as const) {
    const { code, stderr } = dumpLog(...args);
    assert.match(stderr, reason);
    assert.equal(code, 1);
  }
});

test("dump-log --verify accepts a node's logs, and reports the file, position and offset of corruption", () => {
  const data = join(metadataLog(), "..", "..");
  const sound = dumpLog("--verify", data);
  assert.equal(sound.code, 0, sound.output);
  assert.match(sound.output, /1 partitions, 1 segments, .*\nno errors found\n$/);
  const content = readFileSync(metadataLog());
  content.writeUInt8(content.readUInt8(70) ^ 1, 70);
  writeFileSync(metadataLog(), content);
  const damaged = dumpLog("--verify", data);
  assert.equal(damaged.code, 1);
  assert(damaged.output.includes(`wrong: ${metadataLog()}: position 0, offset 0: CRC does not match`), damaged.output);
  assert.match(damaged.output, /\n1 problems\n$/);
});
