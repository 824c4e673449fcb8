/** Log lines for users and in JSON. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createLogWriter, type LogWriterOptions } from "./log-lines.ts";

function linesOf(options: Partial<LogWriterOptions>): { lines: string[]; logger: ReturnType<typeof createLogWriter> } {
  const lines: string[] = [];
  const logger = createLogWriter({
    level: "info",
    format: "pretty",
    colors: false,
    write: (line) => lines.push(line),
    now: () => new Date(1_700_000_000_123),
    ...options,
  });
  return { lines, logger };
}

test("text log lines have time, level, logger, message and fields, with the stack trace last", () => {
  const { lines, logger } = linesOf({});
  logger.child("kafka.log").warn("Slow disk", { directory: "/a b", tookMs: 3, nothing: undefined });
  const error = new Error("broken", { cause: new Error("root") });
  error.stack = "Error: broken\n    at somewhere";
  logger.error("Failed", { error, partition: "t-0" });
  assert.equal(lines[0], '2023-11-14 22:13:20.123 WARN  kafka.log: Slow disk directory="/a b" tookMs=3\n');
  assert.match(
    lines[1] ?? "",
    /ERROR samsa: Failed partition=t-0\nError: broken\n {4}at somewhere\ncaused by Error: root\n/,
  );
});

test("JSON log lines are one object per line, including errors and 64-bit values", () => {
  const { lines, logger } = linesOf({ format: "json" });
  logger.info("Loaded", { offset: 2n ** 60n, error: new Error("x") });
  const line = JSON.parse(lines[0] ?? "") as Record<string, unknown>;
  assert.deepEqual(
    [line.time, line.level, line.logger, line.message, line.offset],
    ["2023-11-14T22:13:20.123Z", "info", "samsa", "Loaded", "1152921504606846976"],
  );
  assert.equal((line.error as { message: string }).message, "x");
  assert.equal(lines[0]?.indexOf("\n"), (lines[0]?.length ?? 0) - 1);
});

test("messages below the log level are not logged", () => {
  const { lines, logger } = linesOf({ level: "warn" });
  logger.debug("d");
  logger.info("i");
  logger.child("c").info("i");
  logger.warn("w");
  assert.equal(lines.length, 1);
});

test("a logger can have its own level", () => {
  const { lines, logger } = linesOf({ level: "warn" });
  const other = logger.withLevel("audit", "debug");
  const audit = other.child("a").child("audit");
  audit.debug("d");
  other.info("i");
  other.child("a").info("i");
  assert.deepEqual([lines.length, audit.writesDebug, other.writesDebug], [1, true, false]);
});

test("log levels can change at runtime, also for existing loggers", () => {
  const { lines, logger } = linesOf({ level: "warn" });
  const [one, other] = [logger.child("one"), logger.child("other")];
  const countDebugLines = () => {
    lines.length = 0;
    for (const each of [one, other]) each.debug("d");
    return lines.length;
  };
  assert.deepEqual([...logger.levels.names].sort(), ["one", "other", "root", "samsa"]);
  logger.levels.set("one", "TRACE");
  assert.deepEqual(
    [countDebugLines(), logger.levels.levelOf("one"), logger.levels.levelOf("other")],
    [1, "TRACE", "WARN"],
  );
  logger.levels.set("root", "DEBUG");
  assert.equal(countDebugLines(), 2);
  logger.levels.set("one", "FATAL");
  one.error("e");
  assert.equal(countDebugLines(), 1);
  logger.levels.set("one", undefined);
  assert.equal(countDebugLines(), 2);
});
