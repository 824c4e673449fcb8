/** Shows the login page, or the console once the user has signed in. */

import { useQuery } from "@tanstack/react-query";
import { fetchCurrentUser } from "../api.ts";
import { App } from "../app.tsx";
import { ConsoleInfoProvider } from "../parts/cluster-command.tsx";
import { defaultRefreshMs } from "../reading.ts";
import { SignInPage } from "./sign-in-page.tsx";
import { returnFromProvider } from "./single-sign-on.ts";

export const currentUserQueryKey = ["visitor"];
/** An open page keeps its session alive, and notices when it has expired. */
const refreshMs = 60_000;

export function SignInGate() {
  const signOn = useQuery({
    queryKey: ["sign-on"],
    queryFn: () => returnFromProvider().catch(({ message }: Error) => message),
    staleTime: Number.POSITIVE_INFINITY,
  });
  const { data: user, isFetched } = useQuery({
    queryKey: currentUserQueryKey,
    queryFn: fetchCurrentUser,
    enabled: !signOn.isPending,
    refetchInterval: ({ state }) => (state.data === undefined ? defaultRefreshMs : state.data.signsIn && refreshMs),
  });
  if (!isFetched) return null;
  if (user?.signsIn === true && user.name === null)
    return <SignInPage visitor={user} signOnRefusal={signOn.data ?? null} />;
  return (
    <ConsoleInfoProvider>
      <App userName={user?.name ?? null} clusters={user?.clusters ?? null} />
    </ConsoleInfoProvider>
  );
}
