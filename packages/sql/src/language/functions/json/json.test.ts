/** The results of the JSON functions; above all, numbers keep all their digits. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { evaluateSql } from "../../../testing/evaluate-sql.ts";

function check(table: Readonly<Record<string, string>>): void {
  const found = Object.fromEntries(Object.keys(table).map((expression) => [expression, evaluateSql(expression)]));
  assert.deepEqual(found, table);
}

test("EXTRACTJSONFIELD returns the value at a JSON path", () => {
  const json = `'{"id": 9007199254740993, "price": 1.10, "@type": "\\u0041\\"", "a b": {"c": [1, {"d": true}]}, "n": null}'`;
  check({
    [`EXTRACTJSONFIELD(${json}, '$.id')`]: "9007199254740993",
    [`EXTRACTJSONFIELD(${json}, '$.price')`]: "1.10",
    [`EXTRACTJSONFIELD(${json}, '$.@type')`]: 'A"',
    [`EXTRACTJSONFIELD(${json}, '$[''a b''].c')`]: '[1,{"d":true}]',
    [`EXTRACTJSONFIELD(${json}, '$["a b"].c[1].d')`]: "true",
    [`EXTRACTJSONFIELD(${json}, '$.a b.c[-1]')`]: "NULL",
    [`EXTRACTJSONFIELD(${json}, '$.n')`]: "NULL",
    [`EXTRACTJSONFIELD(${json}, '$.id.more')`]: "NULL",
    [`EXTRACTJSONFIELD(${json}, '$.__proto__')`]: "NULL",
    "EXTRACTJSONFIELD('{\"a\": 1}}', '$.a')": "1",
    "EXTRACTJSONFIELD(' {\"a\": [1], \"b\": 2} {', '$.b')": "2",
    "EXTRACTJSONFIELD('[7, {\"0\": 8}]', '$.1[0]')": "8",
    "EXTRACTJSONFIELD('[7]', '$[-0]')": "7",
    "EXTRACTJSONFIELD('[7]', '$.length')": "NULL",
    "EXTRACTJSONFIELD('{\"*\": 7}', '$[\"*\"]')": "7",
    "EXTRACTJSONFIELD(' ', '$.a')": "NULL",
    "EXTRACTJSONFIELD('[1]', '$[*]')":
      "EXTRACTJSONFIELD failed: '$[*]' is not a valid path. Expected for example $.field, $['field'] or $.list[0].",
  });
});

test("JSON functions parse JSON strings into SQL values", () => {
  check({
    "IS_JSON_STRING('[1, 2]')": "true",
    "IS_JSON_STRING('abc')": "false",
    "IS_JSON_STRING('')": "false",
    "IS_JSON_STRING(NULL)": "false",
    "JSON_ARRAY_CONTAINS('[\"a\", \"b\"]', 'b')": "true",
    "JSON_ARRAY_CONTAINS('[1.0, 2]', 1)": "true",
    "JSON_ARRAY_CONTAINS('[9007199254740993]', 9007199254740992)": "false",
    "JSON_ARRAY_CONTAINS('[9007199254740993]', 9007199254740993)": "true",
    "JSON_ARRAY_CONTAINS('[\"1\", [1]]', 1)": "false",
    "JSON_ARRAY_CONTAINS('{\"a\": 1}', 1)": "false",
    "JSON_ARRAY_CONTAINS(CAST(NULL AS VARCHAR), 1)": "false",
    "JSON_ARRAY_LENGTH(' [1, [2, 3], \"4,5\"] ')": "3",
    "JSON_ARRAY_LENGTH('[]')": "0",
    "JSON_ARRAY_LENGTH('{}')": "NULL",
    'JSON_ITEMS(\'[{"a": "b c"}, 1.10, "x"]\')': '[{"a":"b c"}, 1.10, "x"]',
    'JSON_KEYS(\'{"b": 1, "2": {"c": 3}, "__proto__": 4}\')': "[b, 2, __proto__]",
    "JSON_KEYS('[]')": "NULL",
    'JSON_RECORDS(\'{"a": "abc", "b": { "c": "d" }, "e": 1e2}\')': '{a=abc, b={"c":"d"}, e=1e2}',
    "JSON_RECORDS('abc')": "NULL",
  });
});

test("JSON functions serialize SQL values to JSON strings", () => {
  check({
    "JSON_CONCAT('{\"a\": 1, \"b\": 1.10}', '{\"a\": [2]}', '{}')": '{"a":[2],"b":1.10}',
    "JSON_CONCAT('[1, [2]]', '{\"a\": 1}', '3')": '[1,[2],{"a":1},3]',
    "JSON_CONCAT('null', 'null')": "[null,null]",
    "JSON_CONCAT('[]', '[]')": "[]",
    "JSON_CONCAT('[1]', 'abc')": "NULL",
    "TO_JSON_STRING(9007199254740993)": "9007199254740993",
    "TO_JSON_STRING(MAP(ARRAY['a, b'] := 1, ARRAY['a', 'b'] := 2))": String.raw`{"[\"a, b\"]":1,"[a, b]":2}`,
    "TO_JSON_STRING(1.10)": "1.10",
    "TO_JSON_STRING('a\"b')": '"a\\"b"',
    "TO_JSON_STRING(CAST(NULL AS INT))": "null",
    "TO_JSON_STRING(CAST('2021-10-11' AS DATE))": '"2021-10-11"',
    "TO_JSON_STRING(CAST('13:25' AS TIME))": '"13:25"',
    "TO_JSON_STRING(CAST('2021-10-11T01:02:03' AS TIMESTAMP))": '"2021-10-11T01:02:03.000"',
    "TO_JSON_STRING(ARRAY[STRUCT(`a` := 1, b := MAP('c' := true))])": '[{"a":1,"B":{"c":true}}]',
    "TO_JSON_STRING(TO_BYTES('!', 'utf8'))": '"IQ=="',
  });
});

test("EXTRACTJSONFIELD reports a text that is not JSON", () => {
  for (const text of ['{"a": 1', '{"a": 1, "b": NaN}', "12:30"])
    check({ [`EXTRACTJSONFIELD('${text}', '$.a')`]: `EXTRACTJSONFIELD failed: '${text}' is not valid JSON.` });
});

test("JSON_ARRAY_CONTAINS compares numbers by their exact value, and objects in any order", () => {
  for (const [item, value, isSame] of [
    ["1e20", "1E20", true],
    ["0.10000000000000001", "1E-1", true],
    ["9007199254740993.0", "9007199254740993", true],
    ["1e17", "100000000000000000.00", true],
    ["0.10000000000000000001", "0.1", false],
    ["1e-400", "0", false],
    ["0e999999999", "0", true],
    ["1e-999999999", "0", false],
    ["null", "0E0", false],
    ["[]", "0E0", false],
    ['{"b": [1.0], "a": [2]}', "MAP('a' := ARRAY[2], 'b' := ARRAY[1])", true],
    ['{"a": 2, "b": 1}', "MAP('a' := 2)", false],
    ['{"0": 2}', "ARRAY[2]", false],
    ["[2]", "ARRAY[2, 3]", false],
  ] as const)
    check({ [`JSON_ARRAY_CONTAINS('[${item}]', ${value})`]: String(isSame) });
});

test("TO_JSON_STRING names a nested key of a MAP by its text, or by its JSON if the text is ambiguous", () => {
  for (const [key, name] of [
    ["ARRAY[1, 2]", "[1, 2]"],
    ["STRUCT(a := 1, b := 'x y')", "Struct{A=1,B=x y}"],
    ["ARRAY[TO_BYTES('!', 'utf8')]", "[IQ==]"],
    ["ARRAY[TO_BYTES('', 'utf8')]", '[""]'],
    ["ARRAY['null']", '["null"]'],
    ["ARRAY['']", '[""]'],
    [`ARRAY['"a"']`, String.raw`["\"a\""]`],
    ["MAP('a=b' := 'c')", '{"a=b":"c"}'],
    ["STRUCT(a := ARRAY['x, y'])", '{"A":["x, y"]}'],
  ] as const)
    check({ [`TO_JSON_STRING(MAP(${key} := 1))`]: JSON.stringify({ [name]: 1 }) });
});
