/** The names that programs give to rotated files. */

/** Returns `app.log` for itself, for `app.log.1` and for `app.log-20260131`. */
export function stripRotationSuffix(filename: string): string {
  return /^(.*\.[a-z]+)[._-]\d[\d._T-]*$/is.exec(filename)?.[1] ?? filename;
}

/** Like `stripRotationSuffix`, but also for `syslog.1` and `app-1.log`, which can be the files of other programs. */
export const guessOriginalName = (filename: string): string => filename.replace(/[._-]\d[\d._T-]*?(\.log)?$/, "$1");

/** logrotate's renamecopy gives a file this name until it has copied it. */
export const renameCopyNameOf = (original: string): string => `${original}.tmp`;

/** Returns whether a name begins like an original without its extension, as `app.log.old` and `app-1.log` do. */
export function rotatedNameMatcher(originals: readonly string[]): (filename: string) => boolean {
  const stems = new Set(
    originals.map((original) => stripRotationSuffix(original).replace(/(?<=[^/\\])\.[^./\\]*$/, "")),
  );
  const lengths = [...new Set(Array.from(stems, ({ length }) => length))];
  return (filename) => lengths.some((length) => stems.has(filename.slice(0, length)));
}

/** The backups of editors, such as `app.log~`, get no number. */
export function isRotatedFileName(filename: string, original: string): boolean {
  const shape = (name: string): string => name.replace(/[._-]?\d[\d_T-]*/g, "");
  return filename !== original && rotatedNameMatcher([original])(filename) && shape(filename) === shape(original);
}

/** `app-2.log` differs from `app.1.log` and `app-20260131.log`. Any long number can be a date, such as 31012026. */
export function hasSameNamingScheme(a: string, b: string): boolean {
  const numbers = /\d[\d._T-]*/g;
  const hasCounterForDate = (name: string, dated: string): boolean =>
    [...name.matchAll(numbers)].some(
      ([digits], index) => /^\d{1,5}\D*$/.test(digits) && /^20\d\d[._-]?\d\d/.test(dated.match(numbers)?.[index] ?? ""),
    );
  return a.replace(numbers, "") === b.replace(numbers, "") && !hasCounterForDate(a, b) && !hasCounterForDate(b, a);
}

export const stripCompressionSuffix = (filename: string): string => filename.replace(/\.(?:gz|bz2|xz|zst|zip)$/, "");

export function isCompressedFileName(filename: string, original: string): boolean {
  const plain = stripCompressionSuffix(filename);
  return plain !== filename && isRotatedFileName(plain, original);
}

/** Returns `app.log` for winston's `app1.log`. */
const stripCounter = (filename: string): string => filename.replace(/(?<=[a-z])\d+(?=\.log$)/i, "");

/** Returns the names that a file may have had before it was rotated or compressed, the longest first. */
export function possibleOriginalNames(filename: string): string[] {
  const plain = stripCompressionSuffix(filename);
  const names = [plain, plain.replace(/\.old$/, "")];
  for (const { index, 1: extension = "" } of [...plain.matchAll(/[._-](?=\d[\d._T-]*?(\.[a-z]+)?$)/gi)].reverse())
    names.push(plain.slice(0, index) + extension);
  // winston compresses app.log to app1.log.gz.
  if (plain !== filename) names.push(stripCounter(plain));
  return [...new Set(names)].filter((name) => name !== filename);
}
