/** Which columns a source writes after renames, restarts and changes of its lists. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { SourceOffset } from "../../../connector/index.ts";
import { ColumnExclusions, type NotedColumn } from "./column-exclusions.ts";

/** Returns a function that starts a source with these lists, and with what the earlier ones have stored. */
function createStarter(wasWritten = false) {
  let stored: SourceOffset | undefined;
  return (excluded: readonly string[], included: readonly string[] = []) => {
    const config = { "column.include.list": included, "column.exclude.list": excluded };
    const exclusions = new ColumnExclusions({
      config,
      prefix: "p",
      offsetOf: () => stored,
      wasWritten: () => wasWritten,
    });
    /** Takes columns such as `id name`, or with positions `id:1 name:2`. Returns those that are written. */
    const survey = (text: string, table = "s.users", id?: number): string => {
      const columns = text.split(" ").map((word): NotedColumn => {
        const [name = "", position] = word.split(":");
        return position === undefined ? { name } : { name, position: Number(position) };
      });
      exclusions.note(table, columns, id);
      for (const { offset } of exclusions.store(new Set([table]))) stored = offset;
      return columns.flatMap(({ name }) => (exclusions.isIncluded(table, name) ? name : [])).join(" ");
    };
    return { exclusions, survey };
  };
}

const secret = ["s.users.hash"];

test("a column with a position stays excluded under any name, also in a renamed table and after a restart", () => {
  const start = createStarter();
  assert.equal(start(secret).survey("id:1 hash:2 name:3", "s.users", 7), "id name");
  assert.equal(start(secret).survey("id:1 name:2 hash:3 age:4", "s.users", 7), "id age");
  assert.equal(start(secret).survey("id:1 digest:2 age:4", "s.accounts", 7), "id age");
  assert.equal(start(secret).survey("id:1 age:2 digest:3", "s.accounts", 8), "id age", "restored from a dump");
  assert.equal(start(secret).survey("id:1 age:2 other:4", "s.accounts", 8), "id age other");
});

test("an inherited column has the exclusions of its parents, unless the include list names it", () => {
  const isCopied = (excluded: readonly string[], included: readonly string[]): boolean => {
    const { exclusions } = createStarter()(excluded, included);
    exclusions.note("s.admins", [{ name: "hash", position: 1, inheritedFrom: ["s.staff", "s.users"] }], 8);
    return exclusions.isIncluded("s.admins", "hash");
  };
  assert.equal(isCopied(secret, []), false);
  assert.equal(isCopied(secret, [".*", "s.admins.hash"]), true);
  assert.equal(isCopied([], ["s.admins..*"]), true);
});

test("changes with a former name stay without the column if the list has only its new name", () => {
  const start = createStarter();
  start(secret).survey("id:1 hash:2", "s.users", 7);
  const { survey, exclusions } = start(["s.users.digest"]);
  survey("id:1 digest:2", "s.users", 7);
  assert.equal(exclusions.isIncluded("s.users", "hash"), false);
});

test("a new table with the same columns gets the exclusions, and one that was there does not", () => {
  const start = createStarter();
  const { exclusions, survey } = start(secret);
  exclusions.note("s.twin", [{ name: "id" }, { name: "hash" }]);
  survey("id hash");
  assert.deepEqual([survey("id hash more", "s._users_new"), survey("id hash", "s.twin")], ["id more", "id hash"]);
});

test("a name that the catalog has never shown is only left out beside an excluded column", () => {
  const { exclusions, survey } = createStarter()(secret);
  for (const columns of ["id hash old", "id hash"]) survey(columns);
  survey("id title", "s.posts");
  const names = [
    ["s.users", "brief"],
    ["s.users", "old"],
    ["s.posts", "brief"],
  ] as const;
  assert.deepEqual(
    names.map(([table, column]) => exclusions.isIncluded(table, column)),
    [false, true, true],
  );
});

test("a renamed column is admitted by its name in the include list, or without its former entry", () => {
  for (const lists of [
    [secret, [".*", "s.users.digest"]],
    [["s.users.other"], []],
  ] as const) {
    const start = createStarter();
    for (const columns of ["id:1 hash:2", "id:1 digest:2"]) start(secret, [".*"]).survey(columns, "s.users", 7);
    const { survey, exclusions } = start(lists[0], lists[1]);
    assert.equal(survey("id:1 digest:2", "s.users", 7), "id digest");
    assert.deepEqual(exclusions.takeChanges("s.users"), { withdrawn: [], admitted: ["digest"] });
  }
});

test("a column is withdrawn once if it was written before, and not by an upgrade or a new name", () => {
  const start = createStarter();
  const withdrawnAt = (columns: string, excluded: readonly string[], included?: readonly string[]): string => {
    const { survey, exclusions } = start(excluded, included);
    survey(columns);
    return exclusions.takeChanges("s.users").withdrawn.join();
  };
  assert.equal(withdrawnAt("id hash name", secret), "");
  assert.equal(withdrawnAt("id digest name", ["s.users.digest"]), "");
  assert.equal(withdrawnAt("id digest name", [], ["s.users.id"]), "name");
  assert.equal(withdrawnAt("id digest name more", [], ["s.users.id"]), "");
  assert.equal(withdrawnAt("id hash", []), "");
  assert.equal(withdrawnAt("id hash", secret), "hash");
  assert.equal(withdrawnAt("id hash", secret), "");
  const { survey, exclusions } = createStarter(true)(secret);
  survey("id hash");
  assert.deepEqual(exclusions.takeChanges("s.users").withdrawn, ["hash"]);
});
