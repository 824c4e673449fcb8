/** The node of `samsa dev` has no logins. So this finds what it would run, but production refuses from a deploy key. */
import { type Description, withVariables } from "@samsa/commands/deploy";
import { messageOf } from "@samsa/env";
import { requireConfinedConnector } from "@samsa/servers/deployed-connectors";

/** Returns a sentence for each such connector. */
export async function findDeployRefusals({ name: application, connectorConfigs }: Description): Promise<string[]> {
  const ownNames = async (names: readonly string[]) =>
    new Set(names.filter((each) => each.startsWith(`${application}.`)));
  const refusals: string[] = [];
  for (const [name, written] of connectorConfigs) {
    // A deploy has other values for the variables, so they count as a name that it may use.
    const entries = Object.entries(written).map(([key, value]) => [
      key,
      withVariables(value, () => `${application}.own`),
    ]);
    await requireConfinedConnector(Object.fromEntries(entries), ownNames).catch((error: unknown) =>
      refusals.push(`Only an administrator can deploy the connector ${name}. ${messageOf(error)}`),
    );
  }
  return refusals;
}
