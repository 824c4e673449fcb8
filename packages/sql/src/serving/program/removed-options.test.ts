/** An unknown option only causes a warning, so `openSql` refuses the removed ones by name. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openSql } from "./open-sql.ts";

test("openSql refuses its removed options before it connects", async () => {
  for (const name of ["compatibility", "askServer", "askConnect"])
    await assert.rejects(openSql({ brokers: "127.0.0.1:1", [name]: "0.4" }), {
      code: "BAD_OPTION",
      message: new RegExp(`the option ${name} was removed`),
    });
});
