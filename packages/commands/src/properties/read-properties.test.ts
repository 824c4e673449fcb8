/** The encodings of .properties files. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { readProperties } from "./read-properties.ts";

const folder = mkdtempSync(join(tmpdir(), "samsa-properties-"));
after(() => rmSync(folder, { recursive: true }));

function read(content: string | Buffer): { rack: string | undefined; warnings: string[] } {
  const file = join(folder, "server.properties");
  writeFileSync(file, content);
  const warnings: string[] = [];
  return { rack: readProperties(file, { warn: (line) => warnings.push(line) }).get("broker.rack"), warnings };
}

test("a value in unmarked UTF-8 is read as Latin-1, with a warning that names the key but not the value", () => {
  const { rack, warnings } = read("# Größe\nnode.id=1\nbroker.rack=Zürich");
  assert.equal(rack, "ZÃ¼rich");
  assert.equal(warnings.length, 1);
  assert.match(warnings.join(), /broker\.rack.*\\u/);
  assert.doesNotMatch(warnings.join(), /rich/);
});

test("Latin-1, marked UTF-8, escapes and CR as line end are read without a warning", () => {
  const text = "# rack\rbroker.rack=Zürich\r";
  for (const content of [Buffer.from(text, "latin1"), `\ufeff${text}`, text.replace("ü", "\\u00fc")])
    assert.deepEqual(read(content), { rack: "Zürich", warnings: [] });
  assert.deepEqual(read("broker.rack=\\u00c3\\u00bc").warnings, []);
});

test("a trailing space is removed, unless it is escaped", () => {
  assert.deepEqual([read("broker.rack=a \n").rack, read("broker.rack=a\\ \n").rack], ["a", "a "]);
});
