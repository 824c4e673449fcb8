// With watermarks, a window waits for the slowest topic, and a late record is copied.
import { Builder, test, text, tumbling } from "samsa/streams";

const counts = [];
const builder = new Builder({ key: text, value: text, watermarks: true, lateRecordsTopic: "late" });
builder
  .stream(["shop", "app"])
  .groupBy((city) => city)
  .window(tumbling({ sizeMs: 60_000, graceMs: 10_000 }), { emit: "close" })
  .count()
  .toStream()
  .forEach((count, { key, startMs }) => void counts.push(`${key} ${startMs} ${count}`));
const driver = test(builder);
const order = (topic, seconds) => driver.topic(topic).send({ key: "1", value: "Oslo", timestamp: seconds * 1000 });
order("shop", 5);
order("shop", 150);
order("app", 20);
order("app", 75);
order("shop", 80);
console.log(JSON.stringify({ counts, late: driver.read("late").length }));
