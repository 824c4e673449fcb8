/** Runs `call` without Node's warning that a module is experimental, which the user has not chosen and cannot change. */
export function withoutExperimentalWarning<T>(call: () => T): T {
  const { emitWarning } = process;
  process.emitWarning = () => {};
  try {
    return call();
  } finally {
    process.emitWarning = emitWarning;
  }
}
