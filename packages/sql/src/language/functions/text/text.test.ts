/** The results of the functions for text, bytes, patterns and URLs. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { evaluateSql } from "../../../testing/evaluate-sql.ts";

function check(table: Readonly<Record<string, string>>): void {
  const found = Object.fromEntries(Object.keys(table).map((expression) => [expression, evaluateSql(expression)]));
  assert.deepEqual(found, table);
}

test("SQL string functions change case, search, replace, trim, split and hash strings", () => {
  check({
    "CHR(75)": "K",
    "CHR(128512)": "😀",
    "CHR(-1)": "NULL",
    "CHR('\\u597d')": "好",
    "CHR('\\ud83d\\ude00')": "😀",
    "CHR('75')": "NULL",
    "INITCAP('the   qUICK br0wn_fox')": "The   Quick Br0wn_fox",
    "INSTR('corporate floor', 'or')": "2",
    "INSTR('corporate floor', 'or', 3)": "5",
    "INSTR('corporate floor', 'or', 3, 2)": "14",
    "INSTR('corporate floor', 'or', -3)": "5",
    "INSTR('corporate floor', 'or', -3, 2)": "2",
    "INSTR('corporate floor', 'or', -3, 3)": "0",
    "INSTR('abc', '', 1, 9)": "0",
    "LCASE('ÀB') + UCASE('çd')": "àbÇD",
    "MD5('r1')": "7c92cf1eee8d99cc85f8355a3d6e4b86",
    "REPLACE('a.a', 'a', '$&')": "$&.$&",
    "SPLIT_TO_MAP('a=1;b=2;;a=3;c', ';', '=')": "{a=3, b=2}",
    "SPLIT_TO_MAP('a=1', '', '=')": "NULL",
    "'<' + TRIM(' \t a b\n ') + '>'": "<a b>",
    "LCASE(NULL)": "NULL",
  });
});

test("CONCAT, LEN, LPAD, RPAD, SPLIT and SUBSTRING work on both STRING and BYTES", () => {
  check({
    "CONCAT('a', NULL, 'b', 'c')": "abc",
    "CONCAT_WS(', ', 'a', NULL, 'b')": "a, b",
    "CONCAT_WS(NULL, 'a', 'b')": "NULL",
    "LEN('äöü')": "3",
    "LEN(TO_BYTES('äöü', 'utf8'))": "6",
    "LPAD('foo', 7, 'Bar')": "BarBfoo",
    "RPAD('foo', 7, 'Bar')": "fooBarB",
    "LPAD('foo', 2, 'Bar') + RPAD('foo', 0, 'Bar')": "fo",
    "LPAD('foo', -1, 'Bar')": "NULL",
    "RPAD('foo', 7, '')": "NULL",
    "RPAD('foo', 2000000000, 'x')": "RPAD failed: The length 2000000000 is too large; the limit is 16777216.",
    "FROM_BYTES(LPAD(TO_BYTES('ff', 'hex'), 4, TO_BYTES('0102', 'hex')), 'hex')": "010201FF",
    "SPLIT('.a..b', '.')": "[, a, , b]",
    "SPLIT('abc', '')": "[a, b, c]",
    "SPLIT('', '.')": "[]",
    "SPLIT(TO_BYTES('a,b', 'utf8'), TO_BYTES(',', 'utf8'))": "[YQ==, Yg==]",
    "SUBSTRING('stream', 3)": "ream",
    "SUBSTRING('stream', 1, 4)": "stre",
    "SUBSTRING('stream', 0, 2)": "st",
    "SUBSTRING('stream', -3, 2)": "ea",
    "SUBSTRING('stream', 9)": "",
    "FROM_BYTES(SUBSTRING(TO_BYTES('stream', 'utf8'), 2, 2), 'ascii')": "tr",
  });
});

test("the MASK functions replace the selected characters", () => {
  check({
    "MASK('My Test $123')": "Xx-Xxxx--nnn",
    "MASK('My Test $123', '*', NULL, '1', NULL)": "*y *est $111",
    "MASK_LEFT('My Test $123', 4)": "Xx-Xest $123",
    "MASK_RIGHT('My Test $123', 4)": "My Test -nnn",
    "MASK_KEEP_LEFT('My Test $123', 4)": "My Txxx--nnn",
    "MASK_KEEP_RIGHT('My Test $123', 4)": "Xx-Xxxx-$123",
    "MASK_KEEP_RIGHT('ab1', 9, '-', '-', '-', '-')": "ab1",
    "MASK_LEFT('ab1', -1)": "MASK_LEFT failed: MASK_LEFT does not accept the negative number -1.",
    "MASK(CAST(NULL AS VARCHAR), 'X', 'x', 'n', '-')": "NULL",
  });
});

test("TO_BYTES, FROM_BYTES and ENCODE convert between encodings, and INT_FROM_BYTES and similar functions decode binary values", () => {
  check({
    "FROM_BYTES(TO_BYTES('1aB2', 'hex'), 'base64')": "GrI=",
    "FROM_BYTES(TO_BYTES('1aB2', 'hex'), 'hex')": "1AB2",
    "ENCODE('4578616d706C6521', 'hex', 'utf8')": "Example!",
    "ENCODE('0x578', 'hex', 'hex')": "0578",
    "ENCODE('X''21''', 'hex', 'ascii')": "!",
    "ENCODE('578', 'hex', 'hex')": "ENCODE failed: '578' is not hexadecimal. Each byte needs two digits from 0 to f.",
    "ENCODE('Übung', 'ascii', 'utf8')": "?bung",
    "ENCODE('w5xi', 'base64', 'ascii')": "��b",
    "ENCODE('!', 'base64', 'ascii')": "ENCODE failed: '!' is not valid base64.",
    "TO_BYTES('a', 'latin')": "TO_BYTES failed: Unknown encoding 'latin'. Use hex, utf8, ascii or base64.",
    "INT_FROM_BYTES(TO_BYTES('fffffffe', 'hex'))": "-2",
    "INT_FROM_BYTES(TO_BYTES('e5070000', 'hex'), 'LITTLE_ENDIAN')": "2021",
    "INT_FROM_BYTES(TO_BYTES('00', 'hex'))": "NULL",
    "BIGINT_FROM_BYTES(TO_BYTES('0020000000000001', 'hex'))": "9007199254740993",
    "BIGINT_FROM_BYTES(TO_BYTES('0020000000000001', 'hex'), 'ENDIAN')": "NULL",
    "DOUBLE_FROM_BYTES(TO_BYTES('3ff8000000000000', 'hex'), 'BIG_ENDIAN')": "1.5",
    "UUID(TO_BYTES('237e9877e79b42d4a765321741963000', 'hex'))": "237e9877-e79b-42d4-a765-321741963000",
    "UUID(TO_BYTES('23', 'hex'))": "NULL",
  });
  assert.match(evaluateSql("UUID()"), /^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
});

test("the REGEXP functions extract matches, replace matches and split strings at matches", () => {
  check({
    "REGEXP_EXTRACT('t(es)t.', 'a test, a tester')": "test,",
    "REGEXP_EXTRACT('t(es)t(x)?', 'a test', 1)": "es",
    "REGEXP_EXTRACT('t(es)t(x)?', 'a test', 2)": "NULL",
    "REGEXP_EXTRACT('t(es)t', 'a test', 7)": "NULL",
    "REGEXP_EXTRACT_ALL('(\\w+) (\\w*)', 'one two three four', 2)": "[two, four]",
    "REGEXP_EXTRACT_ALL('x', 'one')": "[]",
    "REGEXP_REPLACE('baababaa', '(ab)+', '<$1>')": "ba<ab>aa",
    "REGEXP_SPLIT_TO_ARRAY('aabcda', '(ab|cd)')": "[a, , a]",
    "REGEXP_SPLIT_TO_ARRAY('abc', '')": "[a, b, c]",
    "REGEXP_REPLACE('as', '[a-z&&[^s]]', '')":
      "REGEXP_REPLACE failed: nested classes and && are not supported: [a-z&&[^s]]. List the characters, and escape a literal [ or &.",
    "REGEXP_EXTRACT('(?=a)', 'a')":
      "REGEXP_EXTRACT failed: error parsing regexp: invalid or unsupported Perl syntax: `(?=`",
  });
});

test("a regular expression that causes catastrophic backtracking elsewhere runs in linear time", () => {
  // An engine that backtracks would never finish.
  assert.equal(evaluateSql("REGEXP_EXTRACT('(a+)+$', RPAD('', 20000, 'a') + 'b')"), "NULL");
});

test("URL functions encode parameters and extract the parts of a URL", () => {
  const url = "'https://me@test.com:8080/a%20path?q=1+%26&b%20c=d%20e&three#frag%20ment'";
  check({
    "URL_ENCODE_PARAM('?foo $bar*~')": "%3Ffoo+%24bar*%7E",
    "URL_DECODE_PARAM('%3Ffoo+%24bar&b=1')": "?foo $bar&b=1",
    "URL_DECODE_PARAM('100%')": "URL_DECODE_PARAM failed: '100%' contains a % without two hexadecimal digits.",
    [`URL_EXTRACT_PROTOCOL(${url})`]: "https",
    [`URL_EXTRACT_HOST(${url})`]: "test.com",
    [`URL_EXTRACT_PORT(${url})`]: "8080",
    [`URL_EXTRACT_PATH(${url})`]: "/a path",
    [`URL_EXTRACT_QUERY(${url})`]: "q=1+&&b c=d e&three",
    [`URL_EXTRACT_FRAGMENT(${url})`]: "frag ment",
    [`URL_EXTRACT_PARAMETER(${url}, 'b c')`]: "d e",
    [`URL_EXTRACT_PARAMETER(${url}, 'three')`]: "NULL",
    "URL_EXTRACT_PATH('http://test.com')": "",
    "URL_EXTRACT_PATH('http://test.com//a')": "//a",
    "URL_EXTRACT_PORT('http://test.com')": "NULL",
    "URL_EXTRACT_PROTOCOL('www.test.com')": "NULL",
    "URL_EXTRACT_HOST('http://[::1]:80/')": "[::1]",
    "URL_EXTRACT_HOST('http://a b/')": "NULL",
    "URL_EXTRACT_HOST('http://a_b/')": "NULL",
    "URL_EXTRACT_PROTOCOL('mailto:me@test.com')": "mailto",
    "URL_EXTRACT_PATH('mailto:me@test.com')": "NULL",
    "URL_EXTRACT_PATH('a:b c')": "NULL",
  });
});
