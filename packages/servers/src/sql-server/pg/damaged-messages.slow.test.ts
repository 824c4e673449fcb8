/** Seeded damage to the bytes of whole sessions. `SAMSA_SEED` is the first seed, and `SAMSA_ROUNDS` their number. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { testSeed } from "@samsa/env/seeds";
import { SeededPrng } from "@samsa/env/simulated";
import { bind, execute, message, parse, query, RawPgClient, startup, sync } from "../testing/raw-pg-client.ts";
import { startPgPorts } from "../testing/test-pg-port.ts";

const firstSeed = testSeed;
const rounds = Number(process.env.SAMSA_ROUNDS ?? 300);
const mebibyte = 1024 * 1024;
const totalBytesMax = 16 * mebibyte;
const growthBytesMax = 4 * totalBytesMax;

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

/** The resident size would also count discarded input, for as long as the collector happens to leave it. */
function retainedBytes(): number {
  // The second collection waits until the first has freed its buffers.
  collectGarbage();
  collectGarbage();
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}

const binaryValues = {
  "integer[]": "00000001 00000001 00000017 00000002 00000001 00000004 00000007 ffffffff",
  numeric: "0002 0000 4000 0002 000c 1388",
  timestamptz: "0002ef0000000000",
  interval: "00000000000f4240 00000002 00000003",
  date: "00002000",
  jsonb: "01 5b315d",
};
const session = [
  startup("user", "test", "options", "-c statement_timeout=10s"),
  query("BEGIN; SELECT 'a', $$b$$ /* c */"),
  parse("s", `SELECT ${Object.keys(binaryValues).map((type, index) => `$${index + 1}::${type}`)}`),
  message("D", "Ss"),
  bind("p", "s", ...Object.values(binaryValues).map((hex) => Buffer.from(hex.replaceAll(" ", ""), "hex"))),
  message("D", "Pp"),
  execute("p", 1),
  message("H"),
  message("C", "Ss"),
  sync,
];

function damagedSession(seed: number): Buffer {
  const random = new SeededPrng(seed);
  const messages = session.map((bytes) => Buffer.from(bytes));
  const extremes = [0, 3, -1, -2, 0xffff, 16 * mebibyte, 2 ** 31 - 1, -(2 ** 31)];
  for (let left = 1 + random.integer(2); left > 0; left--) {
    // Bind has the most fields.
    const index = random.integer(3) === 0 ? 4 : random.integer(messages.length);
    const bytes = messages[index] ?? assert.fail();
    const at = random.integer(bytes.length - 3);
    const damages = [
      () => bytes.writeUInt8(random.integer(256), at + random.integer(4)),
      () => bytes.writeInt32BE(extremes[random.integer(extremes.length)] ?? 0, at),
      () => messages.splice(index, 1, Buffer.from(message(bytes.toString("ascii", 0, 1), bytes.subarray(5, at)))),
      () => messages.splice(random.integer(messages.length), 0, ...messages.splice(index, 1)),
    ];
    damages[random.integer(damages.length)]?.();
  }
  return Buffer.concat(messages);
}

async function responsesTo(port: number, bytes: Buffer): Promise<string> {
  using client = new RawPgClient(port);
  client.socket.end(bytes);
  let responses = "";
  while (!responses.endsWith("end")) responses += ` ${await client.send()}`;
  return responses;
}

test("damaged and unfinished messages end only their own connection, within a cap on memory", async (t) => {
  const ports = await startPgPorts();
  t.after(() => ports.close());
  const { port, server } = await ports.open({ limits: { totalBytesMax } });
  using bystander = await RawPgClient.open(port);
  await bystander.send(parse("s", "SELECT $1"), sync);
  const assertServed = async (value: string): Promise<void> =>
    assert.equal(await bystander.send(bind("", "s", value), execute(), sync), `2 D:${value} C:SELECT 1 Z:I`);
  const [usage, startBytes] = [server.usage, retainedBytes()];
  const intact = new RawPgClient(port);
  const parts = [await intact.send(...session, message("X")), await intact.send(), await intact.send()];
  assert.deepEqual([parts[2], await intact.send()], ["1 t T 2 T D:{7,NULL} s 3 Z:T", "end"]);

  const codes = new Set<string>();
  for (let seed = firstSeed; seed < firstSeed + rounds; seed++) {
    const responses = await responsesTo(port, damagedSession(seed));
    assert.doesNotMatch(responses, /E:XX/, `An internal error with the seed ${seed}`);
    for (const [code] of responses.matchAll(/(?<=E:)\w+/g)) codes.add(code);
    await assertServed(`seed ${seed}`);
  }
  for (const code of ["08P01", "22021", "22P03", "26000", "34000"]) assert(codes.has(code), code);

  // Together they are 25 times the cap.
  const unfinished = query(" ".repeat(4 * mebibyte)).subarray(0, -1);
  const clients = await Promise.all(Array.from({ length: 100 }, () => RawPgClient.open(port)));
  for (const { socket } of clients) await new Promise((resolve) => socket.write(unfinished, resolve));
  await assertServed("beside large messages");
  const growthBytes = retainedBytes() - startBytes;
  assert(growthBytes < growthBytesMax, `${growthBytes} bytes`);
  for (const { socket } of clients) socket.destroy();
  await t.waitFor(() => assert.deepEqual(server.usage, usage), { timeout: 30_000 });
});
