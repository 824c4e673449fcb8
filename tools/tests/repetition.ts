/**
 * Decides from the output of Node's test runner whether a failed step may run once more.
 *
 * Invariant: an unknown failure is final. So is a wait for records or a state, and a server that exits at its restart,
 * because these can mean lost data.
 */

const takenPort = /EADDRINUSE|[Aa]ddress already in use|[Pp]ort (\d+ )?is in use/;
/** A test's own timeout, that of a program, and that of a server's start. */
const timeout = /^\s*('test timed out after \d+ms|Error: no end after \d+ ms|Error: it said .*: not within \d+ ms)/m;
/** The runner reports a file that has crashed without its error, which is in the log. */
const crash = /^\s*'test failed'$/m;

export function isRepeatable(output: string): boolean {
  if (/AssertionError|ERR_ASSERTION/.test(output)) return false;
  const [log = "", list = ""] = output.split("✖ failing tests:");
  const failures = list.split(/^✖ .*$/m).slice(1);
  const causes = failures.map((failure) => (crash.test(failure) ? log : failure));
  return causes.length > 0 && causes.every((cause) => takenPort.test(cause) || timeout.test(cause));
}
