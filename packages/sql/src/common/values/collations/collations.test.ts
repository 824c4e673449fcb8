/** The sort keys of collations. */
import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { test } from "node:test";
import { randomInt } from "@samsa/env/seeds";
import { findCollation } from "./collations.ts";

const pieces = [
  ..."aAbcChHlLnNoOzZyäÄåÅæñçčéÉèßøłıİiI019 -_.,'@$\u0301αΣςаБйЯא中文가각あアぁ😀",
  "ch",
  "aa",
  "dzs",
  "a".repeat(39),
];
const randomText = (): string => Array.from({ length: randomInt(5) }, () => pieces[randomInt(pieces.length)]).join("");
const keyIn = (name: string, text: string): string => findCollation(name).keyOf?.(text) as string;
const byCodePoints = (one: string, other: string): number => Buffer.compare(Buffer.from(one), Buffer.from(other));

test("keys have the order of ICU, also for languages with their own letters, scripts and order of case", () => {
  for (const language of ["en", "de", "sv", "da", "es", "cs", "pl", "hu", "tr", "ru", "el"]) {
    const { compare } = new Intl.Collator(language);
    const texts = Array.from({ length: 500 }, randomText).sort(
      (one, other) => compare(one, other) || byCodePoints(one, other),
    );
    const keys = texts.map((text) => keyIn(`${language}-x-icu`, text));
    const wrong = keys.findIndex((key, at) => byCodePoints(keys[at - 1] ?? "", key) > 0);
    assert.equal(wrong, -1, `${language}: ${JSON.stringify(texts.slice(wrong - 1, wrong + 1))}`);
  }
});

test("in a locale of glibc, spaces and punctuation only break ties", () => {
  const sorted = "$1|a1|a-2|Anna Bell|annb@x|ann z|ann-z|ann_z|annz|Ann Zed|ann.z@x|Dean|de Vries|_z".split("|");
  const byKeys = (one: string, other: string): number =>
    byCodePoints(keyIn("en_US.utf8", one), keyIn("en_US.utf8", other));
  assert.deepEqual(sorted.toReversed().sort(byKeys), sorted);
});

test("the quick comparison agrees with the keys", () => {
  for (const name of ["en_US.utf8", "cs-x-icu", "da-x-icu", "utf8mb4_uca1400_ai_ci"])
    for (let count = 0; count < 1000; count++) {
      const start = randomText();
      const [one, other] = [start + randomText(), start + randomText()];
      const sign = findCollation(name).compareLetters?.(one, other);
      assert(sign === 0 || sign === byCodePoints(keyIn(name, one), keyIn(name, other)), `${name} ${one} ${other}`);
    }
});

test("the key of a text begins with the prefix of each of its beginnings", () => {
  for (const name of ["en_US.utf8", "cs-x-icu", "hu_HU.UTF-8", "utf8mb4_unicode_ci", "utf8mb4_general_ci"])
    for (let count = 0; count < 300; count++) {
      const [start, rest] = [randomText(), randomText()];
      assert(
        keyIn(name, start + rest).startsWith(findCollation(name).prefixOf?.(start) as string),
        `${name} ${start} ${rest}`,
      );
    }
});

test("MySQL's collations ignore case, accents and padding as their names say", () => {
  const pairs = [
    ["a", "A"],
    ["e", "é"],
    ["a", "a "],
    ["ss", "ß"],
    ["a", "ä"],
    ["o", "ø"],
  ] as const;
  const equalIn = (name: string): string =>
    pairs.map(([one, other]) => Number(keyIn(name, one) === keyIn(name, other))).join("");
  const expected = {
    utf8mb4_0900_ai_ci: "110111",
    utf8mb4_0900_as_ci: "100000",
    utf8mb4_unicode_ci: "111110",
    utf8mb4_uca1400_nopad_ai_ci: "110111",
    utf8mb3_general_ci: "111010",
    latin1_swedish_ci: "111000",
    utf8mb4_bin: "001000",
  };
  for (const [name, equal] of Object.entries(expected)) assert.equal(equalIn(name), equal, name);
});

test("a collation whose rules are not known has no keys", () => {
  for (const name of [
    "ja-x-icu",
    "zh_CN.utf8",
    "fr-CA-x-icu",
    "en-u-kn-x-icu",
    "en-x-icu with rules",
    "utf8mb4_turkish_ci",
  ])
    assert.equal(findCollation(name).version, undefined, name);
});

test("stored keys only change with the version of their collation", () => {
  const all = Array.from({ length: 0x2100 }, (_, code) => String.fromCharCode(code)).join("") + pieces.join("");
  const digests = [
    "en-x-icu",
    "en_US.utf8",
    "da-x-icu",
    "ru-x-icu",
    "utf8mb4_0900_ai_ci",
    "utf8mb4_unicode_ci",
    "utf8mb4_general_ci",
    "latin1_swedish_ci",
  ].map((name) => `${findCollation(name).version}: ${hash("sha256", keyIn(name, all)).slice(0, 8)}`);
  assert.deepEqual(digests, [
    "icu-72.1 und 3 bytes: cbbd2863",
    "icu-72.1 und glibc 3 bytes: 057969ad",
    "icu-72.1 da 3 bytes: 804baa47",
    "icu-72.1 ru 3 bytes: f2a4f931",
    "icu-72.1 und 1: 4bdec3ab",
    "icu-72.1 und 1 uca-4 padded: 680c5120",
    "general-1 padded: 6c5cc6c3",
    "swedish-1 padded: 1f5b5cdc",
  ]);
});
