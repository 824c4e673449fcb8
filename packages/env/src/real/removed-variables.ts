/** Environment variables that Samsa no longer reads. Ignoring one would silently change what a program does. */

/** Returns the reason why the process must not start, if it has such a variable. */
export function removedVariableError(): string | undefined {
  if ((process.env.SAMSA_COMPATIBILITY ?? "") === "") return undefined;
  return 'SAMSA_COMPATIBILITY was removed in 0.13. Follow "Upgrading from 0.12" in CHANGELOG.md, and unset the variable.';
}
