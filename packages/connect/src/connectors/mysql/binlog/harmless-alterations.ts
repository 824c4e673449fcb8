/**
 * The actions of ALTER TABLE that keep all rows and stored values, whatever the settings of the session. Any other
 * action may change them. ENGINE is not listed, because the binlog does not say which engine the table had before.
 * Nor is REORGANIZE PARTITION: it drops rows that are in no new list, and rows of a range whose bound is 2^63 or more.
 *
 * The patterns match an outline: words in upper case, `?` for a quoted name or text, and `#` for a part in parentheses.
 */

/** With explicit_defaults_for_timestamp=OFF, a TIMESTAMP without NULL gives existing rows a value. */
const nullableType =
  "(TINY|SMALL|MEDIUM|BIG)?INT|INTEGER|BOOL|BOOLEAN|BIT|DECIMAL|NUMERIC|REAL|FLOAT|DOUBLE( PRECISION)?|DATE|TIME|DATETIME|YEAR|TIMESTAMP( #)? NULL|(VAR)?(CHAR|BINARY)|(TINY|MEDIUM|LONG)?(TEXT|BLOB)|ENUM|SET|JSON|UUID|INET[46]|VECTOR|GEOMETRY|(MULTI)?(POINT|LINESTRING|POLYGON)";
const columnAttribute = String.raw`#|(DEFAULT )?NULL|(UN)?SIGNED|ZEROFILL|BINARY|UNIQUE( KEY)?|CHECK|INVISIBLE|FIRST|(AFTER|COMMENT|CHARSET|CHARACTER SET|COLLATE) \S+`;
const tableOption = String.raw`(DEFAULT )?(ALGORITHM|LOCK|COMMENT|AUTO_INCREMENT|ROW_FORMAT|KEY_BLOCK_SIZE|STATS_\w+|CHARSET|CHARACTER SET|COLLATE)( =)? [^\s=]+`;

/** Whether the new type keeps the values shows in the catalog. AS makes a column generated, and KEY changes the key. */
const redefinition = String.raw`( (?!(AS|PRIMARY|KEY|SERIAL|PARTITION)\b)\S+)+`;
const harmlessActions = [
  String.raw`MODIFY${redefinition}|CHANGE( COLUMN)? \S+${redefinition}`,
  String.raw`ADD( COLUMN)?( IF NOT EXISTS)? \S+ (${nullableType})( (${columnAttribute}))*`,
  String.raw`ADD (INDEX|KEY|FULLTEXT|SPATIAL|VECTOR INDEX|(CONSTRAINT( \S+)? )?(UNIQUE|FOREIGN KEY|CHECK)) .+`,
  String.raw`DROP( COLUMN| INDEX| KEY| FOREIGN KEY| CHECK| CONSTRAINT)?( IF EXISTS)? \S+`,
  String.raw`ALTER( COLUMN)? \S+ (SET DEFAULT( [-+])? \S+( \. \d+| #)?|DROP DEFAULT|SET (IN)?VISIBLE)`,
  String.raw`ALTER INDEX \S+ ((IN)?VISIBLE|(NOT )?IGNORED)`,
  String.raw`RENAME (INDEX|KEY|COLUMN( IF EXISTS)?) \S+ TO \S+`,
  String.raw`(ADD|COALESCE|ANALYZE|OPTIMIZE) PARTITION( IF NOT EXISTS| PARTITIONS)? \S+`,
  `FORCE|REMOVE PARTITIONING|${tableOption}( ${tableOption})*`,
];
const harmlessAction = new RegExp(`^(${harmlessActions.join("|")})$`);
/** It gives existing rows a value. A unique index can become the key. */
const filledColumn = new RegExp(
  String.raw`^ADD( COLUMN)?( IF NOT EXISTS)? \S+ (${nullableType}|TIMESTAMP)( (?!(AS|PRIMARY|KEY|UNIQUE|SERIAL|PARTITION|VERSIONING)\b)\S+)*$`,
);

/** `words`: those behind the table's name, with an empty one for each quoted name or text. */
export function hasOnlyHarmlessActions(words: readonly string[]): boolean {
  const actions = outlinesOf(words);
  if (actions === undefined) return false;
  // MariaDB gives existing rows the default that the same statement sets for a new column.
  if (/\bADD /.test(actions.join()) && actions.join().includes(" SET DEFAULT ")) return false;
  return actions.every((action) => harmlessAction.test(action));
}

/** Whether the actions are harmless, except that new columns can have values. */
export const fillsOnlyNewColumns = (words: readonly string[]): boolean =>
  outlinesOf(words)?.every((action) => harmlessAction.test(action) || filledColumn.test(action)) === true;

/** One for each action. Undefined if the tokens may be wrong. */
function outlinesOf(words: readonly string[]): string[] | undefined {
  // With NO_BACKSLASH_ESCAPES or a character set such as sjis, a text can end elsewhere than the tokens assume.
  if (words.some((word) => /['"`\\]/.test(word))) return undefined;
  let outline = words
    .map((word) => word || "?")
    .join(" ")
    .replace(/^(NOWAIT|WAIT \d+) /, "");
  for (let earlier = ""; earlier !== outline;) [earlier, outline] = [outline, outline.replaceAll(/\([^()]*\)/g, "#")];
  return outline.replace(/ PARTITION \S+( , \S+)+/, " PARTITION ?").split(" , ");
}
