/**
 * Filters can use the contents of a record, compare long numbers exactly, and are refused if they could run forever.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { compileRecordFilter, findFieldsMissingIn, findFilterError } from "./record-filter.ts";

const record = (key: string | null, value: string | null) => ({
  ...{ offset: 5, timestamp: 7, timestampType: "create" as const, leaderEpoch: 0, headers: undefined },
  key: key === null ? null : Buffer.from(key),
  value: value === null ? null : Buffer.from(value),
});
const value = '{"id":9007199254740993,"price":99.5,"lines":[{"count":3}],"none":null}';
const matches = (filter: string, given = record("de-1", value)) => compileRecordFilter(filter).matches(2, given);

test("the console's search filter can use a record's key, value, JSON fields, headers, partition and offset", () => {
  assert(matches('key.startsWith("de") && json.price > 99'));
  assert(matches("json.id == 9007199254740993"));
  assert(!matches("json.id == 9007199254740992"));
  assert(matches("json.a[0] % 2 == 1 && json.a[1] == 1.5", record(null, '{"a":[7.0,1.5]}')));
  assert(matches("json.lines.exists(line, line.count == 3)"));
  assert(matches('partition == 2 && offset == 5 && timestamp == 7 && value.contains("price")'));
  assert(matches('json.none == null && !("a" in headers)'));
});

test("the console's search filter does not match a record that lacks the filtered field", () => {
  assert(!matches("json.missing == 1"));
  assert(!matches("json.price > 1", record(null, "no json")));
  assert(matches("key == null && value == null", record(null, null)));
});

test("the console's search filters accept a simple condition syntax besides CEL", () => {
  const order = record(
    "C-7",
    '{"total":120,"city":"Oslo","at":"2026-12-01T10:00","ip":"10.0.0.1","mail":"","customer":{"order-id":"A1"},"isPaid":false,"zip":"0150","phone":"4711","none":null,"lines":[{"count":3}]}',
  );
  for (const [filter, isMatch] of [
    ['total > 100 and city = "Oslo"', true],
    ["total > 100 AND city = Oslo", true],
    ["total > 100 and city = Lima", false],
    ["total <= 100 or city <> Lima", true],
    ["not city = Lima and total = 120", true],
    ["not (city = Oslo or total = 1)", false],
    ["customer.order-id = A1", true],
    ["city contains sl and lines[0].count = 3", true],
    ["lines.exists(line, line.count == 3) && !isPaid", true],
    ['key = "C-7" and partition = 2', true],
    ['city in ["Lima", "Oslo"]', true],
    ["total - 20 = 100", true],
    ["total = 100+20", true],
    ["key = C-7 and customer.order-id = A1", true],
    ["lines.exists(line, 3 == line.count)", true],
    ["at = 2026-12-01T10:00 and ip = 10.0.0.1 and mail <> a@b.no", true],
    ["partition = 2 and offset = 5 and isPaid = False", true],
    ["phone = 4711 and zip = 0150", true],
    ["phone <> 4711 or total <> 120", false],
    ["city in (Oslo, Lima) and phone in [4711]", false],
    ["city IN (Oslo, Lima) and total in (120, 121)", true],
    ["city = “Oslo” and city <> ‘New York’", true],
    ["none is null and city IS NOT NULL", true],
    ["value.total > 100 and value.contains(Oslo)", false],
    ['$.total > 100 and value.contains("Oslo")', true],
  ] as const)
    assert.equal(matches(filter, order), isMatch, filter);
});

test("a syntax error in the console's search filter is reported with its position in the typed text", () => {
  for (const [filter, span, reason] of [
    ["total >", "", /missing at its end/],
    ["total > 100 city = Oslo", "city", /“and” or “or” is missing/],
    ["city = New York", "York", /needs quotes/],
    ['total > 1 and city = "Oslo', '"Oslo', /closing quote/],
    ["total > > 1", ">", /something else/],
    ["offset + 1", "offset + 1", /gives int/],
    ["timestamp > 2026-12-01", "timestamp > 2026-12-01", /a number is compared with a text/],
    ['value.matches("(a+)+$")', 'value.matches("(a+)+$")', /matches is not supported in filters/],
    ["a.exists(x, a.exists(y, x == y))", "a.exists(y, x == y)", /nested in another loop/],
  ] as const) {
    const validationError = findFilterError(filter);
    assert(validationError !== undefined, filter);
    assert.match(validationError.message, reason);
    assert.equal(filter.slice(validationError.start, validationError.end), span, filter);
    assert.throws(() => compileRecordFilter(filter), { code: "BAD_VALUE" });
  }
  assert.equal(findFilterError("total > 100"), undefined);
});

test("the console's search filter finds the columns of change events, and compares numeric texts as numbers", () => {
  const row = { price: "68.30", city: "Oslo", op: "own" };
  const [insert, deletion] = [
    { op: "c", after: row },
    { op: "d", before: row, after: null },
  ].map((event) => ({ ...event, source: {} }));
  for (const event of [insert, deletion, { schema: {}, payload: insert }])
    for (const [filter, isMatch] of [
      ["price > 50 and city = Oslo", true],
      ["price <= 68.3", true],
      ["price = 68.3 and price = 68.300", true],
      ["price = 68 or price = 683 or price <> 68.3", false],
      ["price > 100", false],
      ["city > 1 or city <= 1", false],
    ] as const)
      assert.equal(matches(filter, record(null, JSON.stringify(event))), isMatch, filter);
  assert(matches("after.price > 9 and op = c", record(null, JSON.stringify(insert))));
});

test("the fields of a filter that no record has are named", () => {
  const records = [record(null, value), record(null, '{"a":{"b-c":1}}'), record(null, null)];
  assert.deepEqual(findFieldsMissingIn("price > 1 and a.b-c = 1 and lines[0].count = 3 and none is null", records), []);
  assert.deepEqual(findFieldsMissingIn("prize > 1 or a.d contains x or prize = 2 or key = a", records), [
    "prize",
    "a.d",
  ]);
});
