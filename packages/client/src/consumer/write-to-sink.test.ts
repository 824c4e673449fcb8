/** Like a consumer, the source here takes an item as finished when the next one is requested. */
import assert from "node:assert/strict";
import { PassThrough, Writable } from "node:stream";
import { test } from "node:test";
import { writeToSink } from "./write-to-sink.ts";

async function* numbers(finished: number[] = []): AsyncGenerator<number> {
  for (let number = 0; number < 100; number++) {
    yield number;
    finished.push(number);
  }
}

for (const how of ["fails", "is destroyed"])
  test(`if a sink ${how} at item 40, only the items before it are finished`, async () => {
    const finished: number[] = [];
    const sink = new Writable({
      objectMode: true,
      write(number, _, done) {
        if (number < 40) setImmediate(done);
        else if (how === "fails") done(new Error("the disk is full"));
        else this.destroy();
      },
    });
    await assert.rejects(writeToSink(numbers(finished), sink, Number), how === "fails" ? /is full/ : /is closed/);
    assert.equal(finished.length, 40);
  });

test("a sink gets the converted items, and stays open without listeners", async () => {
  const written: string[] = [];
  const sink = new Writable({ write: (chunk, _, done) => done(void written.push(String(chunk))) });
  await writeToSink(numbers(), sink, async (number) => (number % 50 === 0 ? `${number}` : undefined));
  assert.deepEqual([written, sink.writable, sink.listenerCount("error")], [["0", "50"], true, 0]);
});

test("a Transform is refused as a sink", () =>
  assert.rejects(writeToSink(numbers(), new PassThrough(), String), /last Writable/));
