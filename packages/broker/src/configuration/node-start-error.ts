/**
 * Why a node does not start, as a sentence for the operator. The program is not at fault, so no stack trace is shown.
 */
import { errorByCode } from "@samsa/protocol";

export class NodeStartError extends Error {
  override readonly name = "NodeStartError";

  /** `what` was refused; appends the error's name from Kafka's table, and its message if there is one. */
  static fromResponse(
    what: string,
    response: { readonly errorCode: number; readonly errorMessage?: string | null },
  ): NodeStartError {
    const { name } = errorByCode(response.errorCode);
    const sentence = response.errorMessage ?? "";
    return new NodeStartError(sentence === "" ? `${what}: ${name}` : `${what}: ${name} (${sentence})`);
  }
}
