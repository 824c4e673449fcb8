/** The codes of failed system calls, such as ENOENT. */

export function readSystemErrorCode(error: unknown): string | undefined {
  if (!Error.isError(error) || !("code" in error)) return undefined;
  return typeof error.code === "string" ? error.code : undefined;
}
