/**
 * Writes and parses 10,000 timestamps from 1900 to 2150 like java.time, whose results RecordMoments.java has recorded.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { TimePattern } from "./time-pattern.ts";

const firstMs = -2_208_988_800_000;
const stepMs = 789_012_347;

interface Section {
  readonly pattern: string;
  readonly zone: string;
  readonly unitMs: number;
  readonly lines: string[];
}

function readSections(): Section[] {
  const sections: Section[] = [];
  const recorded = readFileSync(new URL("testdata/moments.txt", import.meta.url), "utf8");
  for (const line of recorded.trimEnd().split("\n")) {
    const [pattern = "", zone = "", unit] = line.split("\t");
    if (unit === undefined) sections.at(-1)?.lines.push(line);
    else sections.push({ pattern, zone, unitMs: Number(unit), lines: [] });
  }
  return sections;
}

let ms = firstMs;
for (const { pattern, zone, unitMs, lines } of readSections()) {
  const moments = lines.map((_, index) => {
    const exact = ms + index * stepMs;
    return unitMs === 0 ? exact : Math.floor(exact / unitMs) * unitMs;
  });
  ms += lines.length * stepMs;

  test(`the time pattern ${pattern} in the zone ${zone} behaves as in Java`, () => {
    const timePattern = new TimePattern(pattern);
    const found = moments.map((moment) => {
      const text = timePattern.writeTimestamp(moment, zone);
      const difference = unitMs === 0 ? 0 : timePattern.readTimestamp(text, zone) - moment;
      return difference === 0 ? text : `${text}\t${difference}`;
    });
    assert.deepEqual(found, lines);
  });
}
