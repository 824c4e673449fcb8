/** The commands on a stopped application with a window. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { Kafka, silentLogger as logger, text } from "@samsa/client";
import { Builder, run, tumbling } from "@samsa/streams";
import { startNode } from "samsa";
import { type CallCommandOptions, callCommand } from "../testing/call-command.ts";

const node = await startNode({ topics: { visits: 1, hourly: 1 } });
const kafka = new Kafka({ ...node.clientOptions, logger });
after(async () => {
  await kafka.close();
  await node.stop();
});
const builder = new Builder({ key: text, value: text });
builder
  .stream("visits")
  .groupByKey()
  .window(tumbling({ sizeMs: 3_600_000, graceMs: 0 }))
  .count({ store: "hours" })
  .toStream()
  .to("hourly");
// The record without a key confirms the jump in time.
await kafka.producer().send("visits", { value: "x", timestamp: 7_200_000 });
for (const timestamp of [7_200_000, 0]) await kafka.producer().send("visits", { key: "ann", value: "x", timestamp });
const application = await run(builder, { applicationId: "shop", kafka });
await kafka.admin().groups.caughtUp("shop");
await application.close();
const hour = "1970-01-01T02:00:00Z/1970-01-01T03:00:00Z";

async function samsa(line: string, options: CallCommandOptions = {}): Promise<string> {
  const { output, stderr } = await callCommand({ brokers: node.bootstrapServers, ...options }, line.split(" "));
  return `${output}${stderr}`.replaceAll(/ +/g, " ");
}

test("describe shows the watermark, the late records and the steps of a stopped application", async () => {
  const shown = await samsa("streams describe shop");
  assert.match(shown, /^shop Empty 0 0 1970-01-01T02:00:00Z 1$/m);
  assert.match(shown, /^ 2 count streams.slow.test.ts:\d+ 1 hours$/m);
});

test("consume shows the window of a key in a terminal and in JSON, and keeps the bytes for programs", async () => {
  const line = "consume hourly --tail 1 --formatter-property print.key=true";
  assert.match(await samsa(line, { isOutputTty: true }), new RegExp(`^ann@${hour}\t1`));
  assert.ok((await samsa(line)).startsWith("ann\0\0"));
  const [json = ""] = (await samsa("consume shop-hours-changelog --from-beginning --until-end --json")).split("\n");
  assert.deepEqual(JSON.parse(json).windowedKey, { key: "ann", startMs: 7_200_000, endMs: 10_800_000 });
});

test("the offsets of an application with a store go back only if the double counting is accepted", async () => {
  const reset = "groups reset-offsets shop --all-topics --execute";
  const offset = async () => (await kafka.admin().groups.offsets("shop"))[0]?.offset;
  for (const line of [`${reset} --to-earliest`, "groups delete-offsets shop --topic visits"]) {
    assert.match(await samsa(line), /would count twice.*samsa streams rebuild shop/);
    assert.equal(await offset(), 3);
  }
  await samsa(`${reset} --to-earliest --accept-double-counting`);
  assert.equal(await offset(), 0);
  await samsa(`${reset} --to-latest`);
  assert.equal(await offset(), 3);
});

test("rebuild deletes a store only after a confirmation", async () => {
  assert.match(await samsa("streams rebuild shop --dry-run --yes"), /^hourly written again/m);
  assert.match(await samsa("streams rebuild shop"), /Nothing was changed/);
  assert.match(await samsa("streams rebuild shop --yes --from 5"), /Expected a time/);
  assert.match(await samsa("streams lookup shop hours ann"), new RegExp(`^ann ${hour} .* 1$`, "m"));
  assert.match(await samsa("streams rebuild shop", { isTyped: true, input: "yes\n" }), /shop is reset/);
  assert.match(await samsa("streams lookup shop hours ann"), /no row for ann/);
});
