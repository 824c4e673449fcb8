/**
 * The minimum version of Node. It is checked before any API is used that an older version lacks; package.json gives npm
 * the same minimum.
 */

const oldestMajor = 24;

/** Returns the error message for an outdated Node; undefined if the version is supported. */
export function nodeVersionError(version: string = process.versions.node): string | undefined {
  const major = Number.parseInt(version, 10);
  return major >= oldestMajor ? undefined : `Samsa requires Node ${oldestMajor} or newer; this is Node ${version}.`;
}
