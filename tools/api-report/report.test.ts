/** Which changes of types and flags the API report takes for breaks. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { buildCommandLine } from "../../packages/samsa/src/command-line.ts";
import { addAcls } from "./acls.ts";
import { addCommand } from "./commands.ts";
import { findBreaks, Report } from "./report.ts";
import { numericDefaultsOf } from "./timeouts.ts";
import { addTypes } from "./types.ts";

const released = `
interface Options { port?: number; mode: "a" | "b"; onStop?: (event: { code: number }) => void }
interface Node { place: string; stop(): Promise<{ clean: boolean }> }
export declare function start(options: Options): Node;`;

function reportOf(source: string): Report {
  const report = new Report();
  addTypes(report, "index", source);
  return Report.parse(`${report}`);
}

const changes: readonly (readonly [change: string, from: string, to: string, breaks?: RegExp])[] = [
  ["a new optional option", "port?", "tls?: { key: string }; port?"],
  ["a new method of a result", "place:", "pause(ms: number): void; place:"],
  ["a new field of a result", "clean:", "ms: number; clean:"],
  ["a new field for a callback", "code:", "signal: string; code:"],
  ["a new optional parameter", "stop()", "stop(ms?: number)"],
  ["a renamed parameter", "options:", "given:"],
  ["a further accepted value", '"b"', '"b" | "c"'],
  ["an option of a further type", "port?: number", "port?: number | string"],
  ["an option that becomes optional", "mode:", "mode?:"],
  ["a removed export", "export ", "", /export index start is gone/],
  ["a renamed field", "place", "location", /^type index Node place is gone$/],
  ["a changed type", "clean: boolean", "clean: number", /clean has changed from boolean to number/],
  ["a value that is no longer accepted", ' | "b"', "", /mode has changed from "b"/],
  ["a new required option", "port?", "host: string; port?", /host is required now/],
  ["an option that becomes required", "port?", "port", /port is required now/],
  ["a new required parameter", "stop()", "stop(ms: number)", /stop \(1\) is required now/],
  ["a result of a further type", "place: string", "place: string | number", /place can also be number now/],
  ["a result that may be missing", "place: string", "place: string | undefined", /never missing/],
];

for (const [change, from, to, breaks] of changes)
  test(`${change} is ${breaks ? "a" : "no"} break`, () => {
    assert(released.includes(from));
    assert.match(findBreaks(reportOf(released), reportOf(released.replace(from, to))).join("\n"), breaks ?? /^$/);
  });

test("a new flag is no break, but a removed flag and a new or changed default are", async () => {
  const withFlag = async (defaultValue?: string): Promise<Report> => {
    const [report, program] = [new Report(), await buildCommandLine(() => false)];
    addCommand(
      report,
      defaultValue === undefined ? program : program.option("--rate <n>", "", defaultValue || undefined),
    );
    return report;
  };
  const [without, slow, fast] = [await withFlag(), await withFlag("1"), await withFlag("2")];
  assert.deepEqual(findBreaks(without, slow), []);
  assert.deepEqual(findBreaks(slow, without), ["command samsa --rate is gone"]);
  assert.deepEqual(findBreaks(slow, fast), ['command samsa --rate has changed from default "1" to default "2"']);
  assert.deepEqual(findBreaks(await withFlag(""), slow), ['command samsa --rate has default "1" now']);
});

test("a new member of a connector's context is a break unless it is optional", () => {
  const contextWith = (member: string): Report => {
    const report = new Report();
    addTypes(report, "connect", `export interface SinkContext { name: string; ${member} }`);
    return report;
  };
  assert.deepEqual(findBreaks(contextWith(""), contextWith("place?: string")), []);
  assert.match(findBreaks(contextWith(""), contextWith("place: string")).join(), /place is required now/);
});

test("a new required ACL is a break, but one with a fallback and a dropped one are not", () => {
  const [current, earlier] = [new Report(), new Report()];
  for (const report of [current, earlier]) addAcls(report);
  for (const name of ["acl registry group:schema-registry:READ", "acl connect topic:_samsa-source-*:DELETE"])
    assert(earlier.items.delete(name));
  assert.deepEqual(findBreaks(earlier, current), ["acl registry group:schema-registry:READ is required now"]);
  assert.deepEqual(findBreaks(current, earlier), []);
});

test("a timeout is read from a constant, a property, a parameter and the fallback of an option", () => {
  const found = numericDefaultsOf(`const beatMs = 2 * 1_500; const limits = { silenceMs: 5 * beatMs, name: "a" };
    function open(waitMs = 10, { a, b }) { return [a.firstMs ?? b.secondMs ?? 7, { waitMs: 20 }]; }`);
  const values = Object.fromEntries(Array.from(found, ([name, all]) => [name, [...all].join()]));
  assert.deepEqual(values, { beatMs: "3000", silenceMs: "15000", waitMs: "10,20", secondMs: "7" });
});
