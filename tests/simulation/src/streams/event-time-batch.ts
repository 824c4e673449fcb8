/** An application with each kind of window and join, and the same results computed from all records at once. */
import {
  type Builder,
  hopping,
  json,
  type Stream,
  session,
  sliding,
  text,
  tumbling,
  type Windowed,
} from "@samsa/streams";

export interface TimedEvent {
  readonly id: number;
  readonly topic: "left" | "right";
  readonly partition: number;
  readonly city: string;
  readonly timeMs: number;
}

export interface Spans {
  readonly sizeMs: number;
  readonly graceMs: number;
  readonly beforeMs: number;
  readonly afterMs: number;
}

/** Writes each final result to the topic `results`, as a line of text. */
export function addEventTimeSteps(
  builder: Builder<string, TimedEvent>,
  spans: Spans,
  pause: () => Promise<void>,
): void {
  const { sizeMs, graceMs, beforeMs, afterMs } = spans;
  const byCity = (topic: string): Stream<string, TimedEvent> =>
    builder
      .stream(topic, { timestamp: ({ value }) => value.timeMs })
      .mapAsync((event) => pause().then(() => event), { concurrency: 4 })
      .rekey(({ city }) => city)
      .repartition({ name: topic, partitions: 2 });
  const write = (lines: Stream<string, string>): void => lines.to("results", { key: text, value: text });
  const report = (kind: string, counts: Stream<Windowed<string>, number>): void =>
    write(
      counts
        .mapValues((count, { key, startMs, endMs }) => `${kind} ${key} ${startMs} ${endMs} ${count}`)
        .rekey(() => kind),
    );
  const [left, right] = [byCity("left"), byCity("right")];
  const cities = left.groupByKey();
  const fixed = tumbling({ sizeMs, graceMs });
  const strict = tumbling({ sizeMs, graceMs: 0 });
  const final = { emit: "close" } as const;
  const closed = { untilWindowCloses: true } as const;
  const counts = cities.window(fixed, final).count().toStream();
  report("tumbling", counts);
  const hops = hopping({ sizeMs: 2 * sizeMs, advanceMs: sizeMs, graceMs });
  report("hopping", cities.window(hops).count().suppress(closed).toStream());
  report(
    "sliding",
    cities
      .window(sliding({ differenceMs: sizeMs, graceMs }), final)
      .count()
      .toStream(),
  );
  const sessions = session({ gapMs: sizeMs, graceMs });
  report("session", cities.window(sessions, final).count().toStream());
  report("suppressed-session", cities.window(sessions).count().suppress(closed).toStream());
  const slow = counts.mapAsync((count) => pause().then(() => count), { concurrency: 2 });
  report(
    "windows",
    slow
      .groupBy(() => "all", { key: text, value: json() })
      .window(strict, final)
      .count()
      .toStream(),
  );
  const within = { withinMs: { beforeMs, afterMs }, graceMs };
  write(left.join(right, (one, other) => `inner ${one.id} ${other.id}`, within));
  write(left.leftJoin(right, (one, other) => `left ${one.id} ${other?.id}`, within));
  const outer = left.outerJoin(right, (one, other) => `outer ${one?.id} ${other?.id}`, within);
  write(outer);
  report("joined", outer.groupByKey().window(strict, final).count().toStream());
}

type Timed = Pick<TimedEvent, "city" | "timeMs">;
type Window = readonly [city: string, startMs: number, endMs: number];

/** `events` are in the order of their partitions. Returns the sorted lines, and the ids of the late events. */
export function computeInBatch(events: readonly TimedEvent[], spans: Spans): { lines: string[]; late: number[] } {
  const { sizeMs, graceMs, beforeMs, afterMs } = spans;
  const all = events.map((event, index) => {
    const earlier = events
      .slice(0, index + 1)
      .filter((each) => each.topic === event.topic && each.partition === event.partition);
    return { ...event, closeMs: Math.max(...earlier.map(({ timeMs }) => timeMs)) - graceMs };
  });
  const onTime = all.filter(({ timeMs, closeMs }) => timeMs >= closeMs);
  const left = onTime.filter(({ topic }) => topic === "left");
  const right = onTime.filter(({ topic }) => topic === "right");
  const windowsOf = ({ city, timeMs }: Timed, hops = 1): Window[] =>
    Array.from({ length: hops }, (_, hop) => {
      const startMs = timeMs - (timeMs % sizeMs) - hop * sizeMs;
      return [city, startMs, startMs + hops * sizeMs];
    });
  const open = (hops: number): Window[] =>
    all.flatMap((each) => windowsOf(each, hops).filter(([, , endMs]) => each.topic === "left" && endMs > each.closeMs));
  const slides = left.flatMap(({ city, timeMs }): Window[] => [
    [city, timeMs - sizeMs, timeMs],
    [city, timeMs + 1, timeMs + 1 + sizeMs],
  ]);
  const contains = ([city, startMs, endMs]: Window, each: Timed): boolean =>
    each.city === city && each.timeMs >= startMs && each.timeMs <= endMs;
  const sessions = left.map((each) => sessionOf(each, left, sizeMs));
  const pairs = left.flatMap((one) =>
    right
      .filter((other) => contains([one.city, one.timeMs - beforeMs, one.timeMs + afterMs], other))
      .map((other) => [one, other]),
  );
  const alone = (side: typeof left): typeof left => side.filter((each) => !pairs.some((pair) => pair.includes(each)));
  const lefts = [...pairs, ...alone(left).map((one) => [one, undefined])];
  const outers = [...lefts, ...alone(right).map((other) => [undefined, other])];
  const later = outers.flatMap((pair) =>
    pair
      .filter((each) => each !== undefined)
      .sort((a, b) => a.timeMs - b.timeMs)
      .slice(-1),
  );
  const lines = [
    ...count("tumbling", open(1)),
    ...count("hopping", open(2)),
    ...count(
      "sliding",
      left.flatMap((each) => distinct(slides).filter((window) => contains(window, each))),
    ),
    ...count("session", sessions),
    ...count("suppressed-session", sessions),
    ...count(
      "windows",
      distinct(open(1)).map(([, startMs, endMs]) => ["all", startMs, endMs]),
    ),
    ...count(
      "joined",
      later.flatMap((each) => windowsOf(each)),
    ),
    ...Object.entries({ inner: pairs, left: lefts, outer: outers }).flatMap(([kind, joined]) =>
      joined.map(([one, other]) => `${kind} ${one?.id} ${other?.id}`),
    ),
  ];
  return { lines: lines.sort(), late: all.filter((each) => !onTime.includes(each)).map(({ id }) => id) };
}

function sessionOf({ city, timeMs }: Timed, events: readonly Timed[], gapMs: number): Window {
  const times = events.flatMap((each) => (each.city === city ? [each.timeMs] : [])).sort((a, b) => a - b);
  const startMs = times.reduceRight((start, each) => (each < start && each >= start - gapMs ? each : start), timeMs);
  const endMs = times.reduce((end, each) => (each > end && each <= end + gapMs ? each : end), timeMs);
  return [city, startMs, endMs];
}

function distinct(windows: readonly Window[]): Window[] {
  return [...new Map(windows.map((window) => [window.join(), window])).values()];
}

function count(kind: string, windows: readonly Window[]): string[] {
  const groups = Map.groupBy(windows, (window) => window.join(" "));
  return Array.from(groups, ([window, { length }]) => `${kind} ${window} ${length}`);
}
