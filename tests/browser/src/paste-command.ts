/** Runs the command that a page offers, as a user does who pastes it into a shell. */
import { run } from "@samsa/interop-tests/processes";
import { samsaCommand } from "@samsa/interop-tests/targets";
import type { Locator } from "playwright-core";

/** Rejects if the command fails. Resolves with its output. */
export async function pasteCommand(within: Locator, options: Parameters<typeof run>[2] = {}): Promise<string> {
  const text = await within.locator(".command code").textContent();
  const [node, program] = samsaCommand([]);
  const script = `node=$1 program=$2; samsa() { "$node" "$program" "$@"; }; ${text}`;
  return (await run("bash", ["-c", script, "bash", node, ...program], options)).stdout.toString();
}
