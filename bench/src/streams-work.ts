/**
 * Runs jobs in one process: streams-work.ts CACHE_BYTES BOOTSTRAP DIRECTORY PROGRAM,OUTPUT,RECORDS…
 * StreamsAuctions.java does the same, and explains what is counted.
 */
import { Builder, hopping, json, run, type Stream, text } from "@samsa/streams";

type Events = Stream<string, Readonly<Record<string, unknown>>>;

const programs = {
  count: (read) =>
    read("bid")
      .groupByKey()
      .count()
      .toStream()
      .mapValues((count) => String(count)),
  hopping: (read) =>
    read("bid")
      .groupByKey()
      .window(hopping({ sizeMs: 10_000, advanceMs: 2000, graceMs: 0 }))
      .count()
      .toStream()
      .map((count, { key, startMs }) => [`${key}@${startMs}`, String(count)]),
  join: (read) =>
    read("bid").join(read("auction"), ({ price }, { seller }) => `${price} ${seller}`, {
      withinMs: 10_000,
      graceMs: 0,
    }),
} satisfies Record<string, (read: (topic: string) => Events) => Stream<string, string>>;

const [cacheBytes, brokers = "", stateDirectory = "", ...jobs] = process.argv.slice(2);

for (const job of jobs) {
  const [program, applicationId = "", records] = job.split(",");
  const recordCount = Number(records);
  const done = Promise.withResolvers<void>();
  let seen = 0;
  let start = process.cpuUsage();
  const builder = new Builder({ key: text, value: json<Record<string, unknown>>(), cacheBytes: Number(cacheBytes) });
  const read = (topic: string): Events =>
    builder.stream(topic).peek(() => {
      if (++seen === 1) start = process.cpuUsage();
      if (seen === recordCount) done.resolve();
    });
  programs[program as keyof typeof programs](read).to(applicationId, { key: text, value: text });
  const application = await run(builder, { applicationId, brokers, stateDirectory });
  await done.promise;
  await application.close();
  const { user, system } = process.cpuUsage(start);
  console.log(`cpu-us ${user + system}`);
}
