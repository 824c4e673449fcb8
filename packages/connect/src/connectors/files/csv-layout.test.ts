/** The file source with CSV files whose delimiter or header is not obvious. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Folder } from "../../testing/source-folder.ts";
import { detectCsvLayout, unclearDelimiterWarning } from "./csv-layout.ts";

/** Polls after each part. */
async function read(...parts: string[]): Promise<Pick<Folder, "values" | "problem">> {
  await using folder = new Folder("rows.csv");
  for (const part of parts) {
    folder.write("rows.csv", part);
    await folder.poll();
  }
  return { values: folder.values, problem: folder.problem };
}

test("the file source reports a CSV file that it splits at commas if another delimiter fits as well", async () => {
  assert.match((await read("item;price, EUR\ntea;1,50\n")).problem, /delimiter=';'/);
  assert.match((await read("time, s\tU, V\n", "0,1\t2,5\n")).problem, /delimiter=tab/);
});

test("the file source reports a CSV file that it reads as one column if a table follows a long title", async () => {
  assert.match((await read(`${"# note\n".repeat(12)}id\tname\n1\tAda\n`)).problem, /single column/);
  assert.match((await read("Device\nStarted\n", "id;name\n", "1;Ada\n")).problem, /single column/);
});

test("the file source does not report other delimiters that are clearly within cells", async () => {
  for (const parts of [
    ["id,tags\n1,a;b\n2,c;d\n"],
    ['id,"a;b"\n1,"c;d"\n'],
    ["id,in|out\n", "1,in\n"],
    ["id;item;price, EUR\n1;tea;1,50\n"],
    ["name\nAda\na;b\nBob\n"],
    ['name\n"a;b"\n"c;d"\n'],
  ])
    assert.equal((await read(...parts)).problem, "", parts.join(""));
});

test("the file source reports a skipped first row that only names its last column", async () => {
  assert.match((await read(",,price\na,x,1\na,y,2\n")).problem, /as a title/);
});

test("the file source finds the header below a title if the footer has more lines than the table", async () => {
  const { values } = await read("Report\nid;name\n1;Ada\nGenerated today\nConfidential\n");
  assert.deepEqual(values[0], { id: "1", name: "Ada" });
});

test("the file source finds a header that is written some time after the comments above it", async () => {
  const { values } = await read("# Device\n# Started\n", "id;name\n1;Ada\n");
  assert.deepEqual(values.at(-1), { id: "1", name: "Ada" });
});

test("the file source reports a skipped first row that only names its first column", async () => {
  assert.match((await read("name,,\na,x,1\na,y,2\n")).problem, /as a title/);
});

test("the file source reports a CSV file that it splits at semicolons if tabs fit as well", async () => {
  assert.match((await read("id\tlat;lon\n1\t5;7\n")).problem, /delimiter=tab or delimiter=';'/);
});

test("the file source reports quotes that may have joined the rows of a tab-separated file", async () => {
  assert.match((await read('id\tsize\n1\t"\n2\t12"\n3\tx\n')).problem, /several rows/);
  assert.equal((await read('id\tnote\n1\t"a\nb"\n2\t"a\tb"\n')).problem, "");
});

test("the file source reports a CSV file that it splits at semicolons if commas outside numbers fit as well", async () => {
  assert.match((await read("city,x;y;z\nOslo,5;7;1\n")).problem, /delimiter=',' or delimiter=';'/);
});

test("the file source reports a single column whose cells lose a last semicolon that the header lacks", async () => {
  assert.match((await read("query\nSELECT 1;\nCOMMIT\n")).problem, /delimiter=',' or delimiter=';'/);
  assert.equal((await read("name;\nAda;\nBob;\n")).problem, "");
});

test("a second delimiter is reported for a single row of data, also without a header or a line end", () => {
  const warningOf = (text: string, hasHeader: boolean): string | undefined => {
    const layout = detectCsvLayout(text, { isWhole: true, delimiter: undefined, hasHeader });
    return layout && unclearDelimiterWarning("rows.csv", text, layout, true);
  };
  assert.match(warningOf("tea;1,50\n", false) ?? "", /delimiter=';'/);
  assert.match(warningOf("tea;1,50", false) ?? "", /delimiter=';'/);
  assert.match(warningOf("item;price, EUR\ntea;1,50", true) ?? "", /delimiter=';'/);
  assert.equal(warningOf("id,in|out\n", true), undefined);
  assert.equal(warningOf("7;tea;1,50\n", false), undefined);
});
