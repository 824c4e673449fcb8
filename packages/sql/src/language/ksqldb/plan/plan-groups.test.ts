/** Invalid windows are refused when the query is planned, not when it runs. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { planStatements } from "../../../testing/fuzzed-statements.ts";

test("a window with an invalid size, advance or retention is rejected with its position", () => {
  const refused = (window: string, reason: RegExp) =>
    assert.throws(
      () => planStatements(`SELECT id, COUNT(*) FROM orders WINDOW ${window} GROUP BY id EMIT CHANGES;`),
      reason,
    );
  refused("TUMBLING (SIZE 0 SECONDS)", /column 55: .*at least one millisecond/);
  refused("SESSION (0 SECONDS)", /column 49: .*at least one millisecond/);
  refused("HOPPING (SIZE 1 SECOND, ADVANCE BY 0 SECONDS)", /column 75: .*at least one millisecond/);
  refused("HOPPING (SIZE 1 SECOND, ADVANCE BY 2 SECONDS)", /column 75: ADVANCE BY must not be longer/);
  refused("HOPPING (SIZE 1 YEAR, ADVANCE BY 1 MILLISECOND)", /column 40: .*more than 100000 windows/);
  refused("TUMBLING (SIZE 1 HOUR, RETENTION 90 MINUTES, GRACE PERIOD 31 MINUTES)", /column 73: .*5460000 MILLISECONDS/);
  refused("SESSION (1 HOUR, RETENTION 1 HOUR, GRACE PERIOD 1 SECOND)", /column 67: .*3601000 MILLISECONDS/);
});
