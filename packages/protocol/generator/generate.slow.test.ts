/** The generator: its output equals the committed files, and it rejects schemas that it does not support. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { compareGeneratedFiles, existingGeneratedFiles, generateProtocolFiles } from "./generate.ts";
import {
  generateVersionCondition,
  generateVersionedExpression,
  generateVersionedStatements,
  parseVersionRange,
} from "./versions.ts";

test("the generated protocol files are up to date with the schemas", () => {
  assert.deepEqual(compareGeneratedFiles(generateProtocolFiles(), existingGeneratedFiles()), {
    stale: [],
    orphaned: [],
  });
});

test("the check of generated protocol files detects an edited, missing or obsolete file", () => {
  const expected = generateProtocolFiles();
  const present = new Map(expected);
  present.set("src/messages/fetch-request.ts", "// edited\n");
  present.delete("src/generated/errors.ts");
  present.set("src/messages/no-such-request.ts", "");
  assert.deepEqual(compareGeneratedFiles(expected, present), {
    stale: ["src/messages/fetch-request.ts", "src/generated/errors.ts"],
    orphaned: ["src/messages/no-such-request.ts"],
  });
});

test("parseVersionRange parses 3, 2-7, 4+ and none, and rejects an incomplete range", () => {
  const none = { lowest: 0, highest: -1 };
  assert.deepEqual(parseVersionRange("3", none), { lowest: 3, highest: 3 });
  assert.deepEqual(parseVersionRange("2-7", none), { lowest: 2, highest: 7 });
  assert.deepEqual(parseVersionRange("4+", none), { lowest: 4, highest: Number.POSITIVE_INFINITY });
  assert.equal(parseVersionRange("none", { lowest: 1, highest: 1 }).highest, -1);
  assert.equal(parseVersionRange(undefined, none), none);
  assert.throws(() => parseVersionRange("3-", none), /invalid version range/);
});

test("generated codecs check the message version only for fields that differ between versions", () => {
  const versions = { lowest: 2, highest: 6 };
  assert.equal(
    generateVersionedExpression(versions, () => "a"),
    "a",
  );
  assert.equal(
    generateVersionedExpression(versions, (version) => (version < 4 ? "a" : version < 6 ? "b" : "c")),
    "version >= 6 ? c : version >= 4 ? b : a",
  );
  assert.equal(
    generateVersionCondition(versions, () => true),
    "true",
  );
  assert.equal(
    generateVersionCondition(versions, () => false),
    "false",
  );
  assert.equal(
    generateVersionCondition(versions, (version) => version >= 3),
    "version >= 3",
  );
  assert.equal(
    generateVersionCondition(versions, (version) => version !== 4),
    "version <= 3 || version >= 5",
  );
  assert.deepEqual(
    generateVersionedStatements(versions, (version) => (version === 4 ? ["x();"] : [])),
    ["if ((version >= 4 && version <= 4)) x();"],
  );
  assert.deepEqual(
    generateVersionedStatements(versions, (version) => (version < 4 ? ["x();"] : ["y();", "z();"])),
    ["if (version >= 4) {", "  y();", "  z();", "} else {", "  x();", "}"],
  );
});
