/** Line ends in SQL. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseStatements } from "../../language/statements/read-statements.ts";

test("LF, CRLF and CR each end a comment, and count as one line in errors", () => {
  for (const end of ["\n", "\r\n", "\r"]) {
    assert.equal(parseStatements(`-- orders${end}SHOW STREAMS;${end}`).length, 1);
    assert.throws(() => parseStatements(`-- orders${end}${end}SHOW 1;${end}`), { line: 3, column: 6 });
  }
});
