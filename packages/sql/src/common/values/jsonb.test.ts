/** The short path for jsonb that is already normalized. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { checkedJson, isPlainJsonb, jsonbOf, jsonDepthMax } from "./jsonb.ts";

test("isPlainJsonb accepts PostgreSQL's spelling, and after any edit only what jsonbOf keeps", () => {
  const plain = String.raw`{"a": [0, -10.50, 0.00, {}], "b": "é\n\"", "aa": {"": null, "b": [true, []]}}`;
  assert.ok(isPlainJsonb(plain));
  for (let at = 0; at <= plain.length; at++)
    for (const added of ["", ...'"\\/,:{}[]01-.e abcé\n\ud800'])
      for (const cut of [0, 1, 2]) {
        const text = plain.slice(0, at) + added + plain.slice(at + cut);
        // The space keeps `jsonbOf` from asking `isPlainJsonb`.
        if (isPlainJsonb(text)) assert.equal(jsonbOf(`[ ${checkedJson(text)}]`), `[${text}]`);
      }
  assert.ok(!isPlainJsonb("[".repeat(jsonDepthMax + 2) + "]".repeat(jsonDepthMax + 2)));
});

test("jsonbOf sorts the keys, keeps the last of equal ones, and normalizes numbers and escapes", () => {
  const json = String.raw`{ "é":[ 1e2 ,-0, 1.50,"\u0041,:]" ,{}],"b" :1,"\u0062":{"ab":null,"c":[[]]},"z":"\\"}`;
  assert.equal(jsonbOf(json), String.raw`{"b": {"c": [[]], "ab": null}, "z": "\\", "é": [100, 0, 1.50, "A,:]", {}]}`);
  assert.throws(() => jsonbOf("[".repeat(jsonDepthMax + 2) + "]".repeat(jsonDepthMax + 2)), /more than 100 levels/);
});
