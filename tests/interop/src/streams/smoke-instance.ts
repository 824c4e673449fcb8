/**
 * An instance of the application that StreamsSmokeTest of Kafka Streams verifies, with the same topology as its
 * SmokeTestClient. Runs until SIGTERM.
 */
import { float64, int32, int64, text } from "@samsa/client";
import { Builder, hopping, type Stream, type Table, tumbling, type Windowed } from "@samsa/streams";
import { runInstance } from "./run-instance.ts";

const dayMs = 86_400_000;
const intMax = 2 ** 31 - 1;
/** The last record of each partition, with a timestamp that closes every window. */
const flush = "flush";
const ints = { key: text, value: int32 };
const longs = { key: text, value: int64 };

// The driver closes the windows with a timestamp from the future, which watermarks would not trust.
const builder = new Builder({ watermarks: false });
const source = builder.stream("data", ints);
withoutFlush(source).to("echo");
const grouped = source.filter((value) => value !== intMax).groupByKey();

const smallest = grouped.window(tumbling({ sizeMs: dayMs, graceMs: 60_000 })).aggregate(
  () => intMax,
  (least, value) => Math.min(least, value),
  { store: "uwin-min", value: int32 },
);
writeWindows(smallest, "min-raw");
writeWindows(smallest.suppress({ untilWindowCloses: true }), "min-suppressed");
withoutFlush(withoutWindow(smallest)).to("min", ints);

const sums = grouped
  .window(hopping({ sizeMs: 2000, advanceMs: 1000, graceMs: 30_000 }))
  .reduce((one, two) => one + two);
writeWindows(sums, "sws-raw");
writeWindows(sums.suppress({ untilWindowCloses: true }), "sws-suppressed");

const twoDays = grouped.window(tumbling({ sizeMs: 2 * dayMs, graceMs: 0 }));
const largest = twoDays.aggregate(
  () => -intMax - 1,
  (most, value) => Math.max(most, value),
  { store: "uwin-max", value: int32 },
);
withoutFlush(withoutWindow(largest)).to("max", ints);
const sum = twoDays.aggregate(
  () => 0,
  (total, value) => total + value,
  { store: "win-sum", value: int64 },
);
withoutFlush(withoutWindow(sum)).to("sum", longs);
withoutFlush(withoutWindow(twoDays.count({ store: "uwin-cnt" }))).to("cnt", longs);

const minTable = builder.table("min", { ...ints, store: "minStoreName" });
const maxTable = builder.table("max", { ...ints, store: "maxStoreName" });
const sumTable = builder.table("sum", longs);
const countTable = builder.table("cnt", { ...longs, store: "cntStoreName" });
withoutFlush(maxTable.join(minTable, (most, least) => most - least).toStream()).to("dif", ints);
withoutFlush(sumTable.join(countTable, (total, count) => total / count).toStream()).to("avg", {
  key: text,
  value: float64,
});
countTable
  .groupBy((count) => [String(count), 1], longs)
  .aggregate(
    () => 0,
    (total, value) => total + value,
    (total, value) => total - value,
    { store: "cntByCnt", value: int64 },
  )
  .toStream()
  .to("tagg", longs);

function withoutFlush<Value>(stream: Stream<string, Value>): Stream<string, Value> {
  return stream.filter((_value, key) => key !== flush);
}

function withoutWindow<Value>(table: Table<Windowed<string>, Value>): Stream<string, Value> {
  return table.toStream().rekey((_value, { key }) => key, { key: text });
}

/** The key is the text of Java's `Windowed`. */
function writeWindows(table: Table<Windowed<string>, number>, topic: string): void {
  table
    .toStream()
    .filter((_value, { key }) => key !== flush)
    .rekey((_value, { key, startMs, endMs }) => `[${key}@${startMs}/${endMs}]`, { key: text })
    .to(topic, ints);
}

await runInstance(builder);
